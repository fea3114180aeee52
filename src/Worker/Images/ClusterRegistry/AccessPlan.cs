using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Images.ClusterRegistry;

/// <summary>
/// A caller of the registry, with its permissions. The cluster's own nodes may do everything, and others what their token allows.
/// </summary>
/// <param name="Token">Null: one of the cluster's nodes.</param>
internal readonly record struct RegistryCaller(RegistryToken? Token)
{
    internal static RegistryCaller Node { get; } = new(null);

    /// <summary>A client without a token, which may only pull images of mirrored registries.</summary>
    internal static RegistryCaller Guest { get; } = ForRepository("/");

    /// <summary>A user has one token for each of its repositories. These are all of them; null for other callers.</summary>
    internal IReadOnlyList<RegistryToken>? OfUser { get; init; }

    /// <summary>The user's name in the audit trail; null for other callers.</summary>
    internal string? User => OfUser is null ? null : Token!.Id;

    /// <summary>The caller in the daemon's log.</summary>
    internal string Name => User ?? (Token is null ? "this node's engine" : $"registry-token:{Token.Id}");

    internal bool IsGuest => this == Guest;

    internal static RegistryCaller ForToken(RegistryToken token, IReadOnlyList<RegistryToken> all) => new(token)
    {
        OfUser = token.Id.StartsWith(ClusterUser.CallerPrefix, StringComparison.Ordinal) ? [.. all.Where(t => t.Id == token.Id)] : null,
    };

    /// <summary>A caller that may pull one repository and nothing else.</summary>
    internal static RegistryCaller ForRepository(string repository) => new(new RegistryToken { Id = "guest", Repositories = repository });

    internal bool May(RegistryAccess access, string repository) =>
        Token is null || (OfUser ?? [Token]).Any(token => token.Allows(access, repository));

    /// <summary>Names the caller in a request to the managers, who check its token again.</summary>
    internal T Sign<T>(T request, HttpContext http) where T : ManifestRequest => request with
    {
        By = User, Secret = Token is null ? null : AccessPlan.Secret(http.Request.Headers.Authorization),
        Address = http.Connection.RemoteIpAddress is null ? null : CallAudit.FindAddress(http),
    };

    /// <summary>Whether it may read every repository, and so all content.</summary>
    internal bool CanReadAll => Token is null or { Repositories: "" };

    /// <exception cref="RegistryFault">The caller may not do it.</exception>
    internal void Demand(RegistryAccess access, string repository)
    {
        if (!May(access, repository))
            throw RegistryFault.Denied(
                $"token {Token!.Id} does not allow to {(access == RegistryAccess.Pull ? "pull from" : "push to")} {repository}");
    }
}

/// <summary>Finds the token in the header of a call: as a password after any name (<c>docker login</c>), or alone.</summary>
internal static class AccessPlan
{
    /// <summary>The token of clients that have none. Docker's daemon asks mirrors without credentials.</summary>
    internal const string GuestToken = "guest";

    /// <returns>Null: there is none, or it is not valid.</returns>
    internal static RegistryToken? Find(string? authorization, IReadOnlyList<RegistryToken> tokens, DateTimeOffset now)
    {
        if (Secret(authorization) is not { } secret)
            return null;
        var hash = Encoding.ASCII.GetBytes(RegistryTokens.Hash(secret));
        return tokens.FirstOrDefault(
            t => CryptographicOperations.FixedTimeEquals(Encoding.ASCII.GetBytes(t.Hash), hash) && !(t.ExpiresAt <= now));
    }

    /// <summary>The secret in the header; null: there is none.</summary>
    internal static string? Secret(string? authorization)
    {
        if (authorization?.Split(' ', 2, StringSplitOptions.TrimEntries) is not [var scheme, var proof])
            return null;
        if (scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase))
            return proof;
        Span<byte> text = stackalloc byte[1024];
        return scheme.Equals("Basic", StringComparison.OrdinalIgnoreCase) && Convert.TryFromBase64String(proof, text, out var length)
            && Encoding.UTF8.GetString(text[..length]).Split(':', 2) is [_, var password] ? password : null;
    }
}
