using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Shared.Model.Engine;

/// <summary>
/// Credentials for a registry (Docker's AuthConfig): the body of <c>POST /auth</c> and, as base64url, the header <see cref="Header"/>.
/// </summary>
public sealed record RegistryAuth
{
    public const string Header = "X-Registry-Auth";

    /// <summary>The header of builds, with the credentials for every registry.</summary>
    public const string HeaderOfAll = "X-Registry-Config";

    /// <summary>As <see cref="HeaderOfAll"/>, for the pulls of one change. No manager of any release stores them.</summary>
    public const string HeaderOfPulls = "X-Orch-Pull-Auth";

    /// <summary>No credentials.</summary>
    public static RegistryAuth Anonymous { get; } = new();

    [JsonPropertyName("username")] public string? Username { get; init; }
    [JsonPropertyName("password")] public string? Password { get; init; }

    /// <summary>Base64 of <c>name:password</c>, as configuration files hold it.</summary>
    [JsonPropertyName("auth")] public string? Auth { get; init; }

    [JsonPropertyName("serveraddress")] public string? ServerAddress { get; init; }

    /// <summary>Replaces name and password at the registry's token service.</summary>
    [JsonPropertyName("identitytoken")] public string? IdentityToken { get; init; }

    /// <summary>A bearer token that is sent to the registry unchanged.</summary>
    [JsonPropertyName("registrytoken")] public string? RegistryToken { get; init; }

    /// <summary>Name and password, from whichever member has them; null when none has.</summary>
    [JsonIgnore]
    public (string Name, string Password)? Login
    {
        get
        {
            if (Username is { Length: > 0 } name)
                return (name, Password ?? "");
            return string.IsNullOrEmpty(Auth) ? null : Split(Auth);
        }
    }

    /// <summary>Whether there are no credentials.</summary>
    [JsonIgnore] public bool IsEmpty => Login is null && string.IsNullOrEmpty(IdentityToken) && string.IsNullOrEmpty(RegistryToken);

    /// <summary>The same credentials, for the registry of this image only.</summary>
    public RegistryAuth BoundTo(string image) => this with { ServerAddress = RegistryNames.Split(image).Registry };

    /// <summary>Whether the image's registry may get them. Credentials that name no registry are not bound to one.</summary>
    public bool IsFor(string image) =>
        string.IsNullOrEmpty(ServerAddress)
            || RegistryNames.AreSame(RegistryNames.Parse(ServerAddress), RegistryNames.Split(image).Registry);

    /// <summary>The header's value.</summary>
    public string ToHeader() => Base64Url.EncodeToString(ModelJson.Write(this));

    /// <summary>Reads the header's value; an absent or empty one is <see cref="Anonymous"/>.</summary>
    /// <exception cref="FormatException">It is not the JSON of credentials in base64.</exception>
    public static RegistryAuth FromHeader(string? value) => string.IsNullOrEmpty(value) ? Anonymous : Read<RegistryAuth>(value, Header);

    /// <summary>The value of <see cref="HeaderOfAll"/>.</summary>
    public static string ToHeader(IReadOnlyDictionary<string, RegistryAuth> all) => all.Count == 0
        ? Base64Url.EncodeToString("{}"u8) // a command without credentials need not load the code that writes JSON
        : Base64Url.EncodeToString(ModelJson.Write(all));

    /// <summary>Reads <see cref="HeaderOfAll"/>; the keys become registries as images name them.</summary>
    /// <exception cref="FormatException">It is not the JSON of credentials in base64.</exception>
    public static IReadOnlyDictionary<string, RegistryAuth> AllFromHeader(string? value)
    {
        var all = new Dictionary<string, RegistryAuth>(StringComparer.Ordinal);
        if (!string.IsNullOrEmpty(value))
        {
            foreach (var (server, credentials) in Read<IReadOnlyDictionary<string, RegistryAuth>>(value, HeaderOfAll))
                all[RegistryNames.Parse(server)] = credentials;
        }
        return all;
    }

    /// <summary>Shows the user's name only: passwords and tokens must not get into a log.</summary>
    public override string ToString() => $"credentials of {Login?.Name ?? "nobody"}";

    private static T Read<T>(string value, string header)
    {
        try
        {
            return ModelJson.Read<T>(Base64Url.DecodeFromChars(value.Replace('+', '-').Replace('/', '_')));
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            throw new FormatException($"the header {header} does not hold credentials: it must be their JSON object in base64url", e);
        }
    }

    private static (string, string)? Split(string auth)
    {
        var bytes = new byte[auth.Length];
        if (!Convert.TryFromBase64String(auth, bytes, out var length))
            return null;
        var text = Encoding.UTF8.GetString(bytes, 0, length).TrimEnd('\0');
        var colon = text.IndexOf(':', StringComparison.Ordinal);
        return colon > 0 ? (text[..colon], text[(colon + 1)..]) : null;
    }
}

/// <summary>Response of <c>POST /auth</c>.</summary>
public sealed record RegistryLoginReply
{
    public string Status { get => field ?? ""; init; } = "";
    public string? IdentityToken { get; init; }
}
