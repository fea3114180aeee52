using System.Text.Json.Serialization;

namespace Orchestrator.Shared.Model.Oidc;

/// <summary>The OpenID Connect provider at which people log in. Every user may read these settings.</summary>
public sealed record OidcConfig
{
    /// <summary>The one redirect URI, below the dashboard's address. It passes the logins of terminals on.</summary>
    public const string CallbackPath = "/oidc/callback";

    public string Issuer { get => field ?? ""; init; } = "";

    /// <summary>The cluster's client ID at the provider.</summary>
    public string Client { get => field ?? ""; init; } = "";

    /// <summary>The name of the secret that holds the client secret. Null: a public client.</summary>
    public string? Secret { get; init; }

    /// <summary>PEM roots for the provider's HTTPS certificate; null: the host's.</summary>
    public string? TrustedRoots { get; init; }

    /// <summary>The settings that decide who can log in. All sessions end when they change.</summary>
    [JsonIgnore] public string Registration => $"{Issuer.TrimEnd('/')} {Client}";
}
