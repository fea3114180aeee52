using Orchestrator.Shared.Model.Users;

namespace Orchestrator.Shared.Model.Oidc;

/// <summary>Body of the dashboard's <c>POST /oidc/start</c>.</summary>
public sealed record LoginRequest
{
    /// <summary>The port on 127.0.0.1 at which a terminal waits for the code. Null: the login page does.</summary>
    public int? Port { get; init; }

    /// <summary>Asks for the device flow of RFC 8628.</summary>
    public bool IsDevice { get; init; }
}

/// <summary>A login that has begun. Only the client keeps it, so any manager can finish it.</summary>
public sealed record LoginStart
{
    /// <summary>The provider's page that the person opens.</summary>
    public required string Url { get; init; }

    /// <summary>The code verifier of PKCE.</summary>
    public required string Verifier { get; init; }

    /// <summary>The value that must come back with the code. Null in the device flow.</summary>
    public string? State { get; init; }

    public string? DeviceCode { get; init; }

    /// <summary>The code that the person enters or confirms on the provider's page.</summary>
    public string? UserCode { get; init; }

    /// <summary>The seconds between two attempts to redeem the device code.</summary>
    public int Interval { get; init; }

    /// <summary>Without the secrets.</summary>
    public override string ToString() => "a login's start";
}

/// <summary>Body of the dashboard's <c>POST /oidc/session</c> and <c>POST /oidc/credentials</c>.</summary>
public sealed record LoginGrant
{
    /// <summary>The authorization code, or the device code.</summary>
    public string Code { get => field ?? ""; init; } = "";

    public bool IsDevice { get; init; }

    public string Verifier { get => field ?? ""; init; } = "";

    /// <summary>The user that a person with several has chosen.</summary>
    public string? User { get; init; }

    /// <summary>Without the secrets.</summary>
    public override string ToString() => "a login's grant";
}

/// <summary>The outcome of a grant. Without a user and without choices, the person has not confirmed the device yet.</summary>
public sealed record LoginResult
{
    /// <summary>The provider asks for a longer interval.</summary>
    public bool IsTooFrequent { get; init; }

    /// <summary>The users among which the person has to choose in another login.</summary>
    public IReadOnlyList<string> Choices { get; init => field = value ?? []; } = [];

    public string? User { get; init; }

    /// <summary>A browser gets a cookie instead.</summary>
    public UserCredentials? Credentials { get; init; }
}
