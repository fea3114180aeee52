using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Routes;

namespace Orchestrator.Proxy.Guards;

/// <summary>The users of a route. A line that cannot be used admits no user.</summary>
internal sealed class BasicUsers
{
    private readonly Dictionary<string, string> hashes = new(StringComparer.Ordinal);

    internal BasicUsers(BasicAuthConfig config)
    {
        Challenge = $"Basic realm=\"{config.Realm ?? "orch"}\", charset=\"UTF-8\"";
        foreach (var line in config.Users.Select(line => line.Trim()).Where(line => line is not ("" or ['#', ..])))
        {
            // A line without a colon is not repeated: it may be a password.
            if (line.Split(':') is not [var name, var hash, ..])
                Problem ??= "a line of its users is not NAME:HASH";
            else if (PasswordHashes.FindDefect(hash) is { } defect)
                Problem ??= $"user {ControlCharacters.Escape(name)} cannot log in, because {defect}";
            else if (hashes.TryAdd(name, hash))
                Decoy ??= hash;
        }

        if (hashes.Count == 0)
            Problem ??= "it has no users, so every login fails";
    }

    /// <summary>The value of <c>WWW-Authenticate</c> (RFC 7617).</summary>
    internal string Challenge { get; }

    internal string? Problem { get; }

    /// <summary>The hash that is computed for an unknown user, so that the time of a refusal does not show which users exist.</summary>
    internal string? Decoy { get; }

    /// <summary>The number of waiting checks, under the lock of <see cref="BasicAuthenticator"/>.</summary>
    internal int Waiting { get; set; }

    internal string? FindHash(string user) => hashes.GetValueOrDefault(user);
}
