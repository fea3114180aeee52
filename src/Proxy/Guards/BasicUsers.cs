using Orchestrator.Shared.Model;
using Orchestrator.Shared.Routes;

namespace Orchestrator.Proxy.Guards;

/// <summary>The users of a route. A line that cannot be used admits no user, and the managers report it.</summary>
internal sealed class BasicUsers
{
    private readonly Dictionary<string, string> hashes = new(StringComparer.Ordinal);

    internal BasicUsers(BasicAuthConfig config)
    {
        Challenge = $"Basic realm=\"{config.Realm ?? "orch"}\", charset=\"UTF-8\"";
        foreach (var line in config.Users.Select(line => line.Trim()).Where(line => line is not ("" or ['#', ..])))
        {
            if (line.Split(':') is [var name, var hash, ..] && PasswordLines.FindDefect(hash) is null && hashes.TryAdd(name, hash))
                Decoy ??= hash;
        }
    }

    /// <summary>The value of <c>WWW-Authenticate</c> (RFC 7617).</summary>
    internal string Challenge { get; }

    /// <summary>The hash that is computed for an unknown user, so that the time of a refusal does not show which users exist.</summary>
    internal string? Decoy { get; }

    /// <summary>The number of waiting checks, under the lock of <see cref="BasicAuthenticator"/>.</summary>
    internal int Waiting { get; set; }

    internal string? FindHash(string user) => hashes.GetValueOrDefault(user);
}
