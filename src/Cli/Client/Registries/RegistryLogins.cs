using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Client.Registries;

/// <summary>The user's credentials for registries cannot be read or stored.</summary>
internal sealed class RegistryLoginException(string message) : Exception(message);

/// <summary>
/// The user's credentials for registries, in docker's <c>config.json</c>, which docker uses too. Its other settings stay unchanged.
/// </summary>
internal sealed class RegistryLogins(ClientConfig config)
{
    /// <summary>The variable that holds credentials in the form of <c>config.json</c>. They come before those in the file.</summary>
    internal const string Variable = "DOCKER_AUTH_CONFIG";

    /// <summary>The credentials for a registry, or anonymous ones if there are none.</summary>
    internal async Task<RegistryAuth> FindAsync(string domain, CancellationToken stop)
    {
        var (settings, key) = (config.Read(), RegistryNames.KeyOf(domain));
        if (Entry(FromVariable, key, domain) is { } given)
            return FromEntry(given, key);
        if (HelperOf(settings, key) is { } helper)
            return await helper.GetAsync(key, stop) ?? RegistryAuth.Anonymous;
        return Entry(settings["auths"] as JsonObject, key, domain) is { } entry ? FromEntry(entry, key) : RegistryAuth.Anonymous;
    }

    /// <summary>All credentials, by registry. A build may need images from any of them.</summary>
    /// <param name="warn">Called for each credential helper that fails. The build may not need its registries.</param>
    internal async Task<IReadOnlyDictionary<string, RegistryAuth>> AllAsync(Action<string> warn, CancellationToken stop)
    {
        var settings = config.Read();
        var keys = (FromVariable ?? []).Concat(settings["auths"] as JsonObject ?? []).Concat(settings["credHelpers"] as JsonObject ?? [])
            .Select(a => a.Key).ToList();
        var all = new Dictionary<string, RegistryAuth>(StringComparer.Ordinal);
        if ((string?)settings["credsStore"] is { Length: > 0 } store)
            await TryAsync(async () => keys.AddRange(await new CredentialHelper(store).ListAsync(stop)));
        foreach (var key in keys.Distinct(StringComparer.Ordinal))
            await TryAsync(async () => all[key] = await FindAsync(RegistryNames.Parse(key), stop));
        return all;

        async Task TryAsync(Func<Task> read)
        {
            try
            {
                await read();
            }
            catch (RegistryLoginException failure)
            {
                warn(failure.Message);
            }
        }
    }

    /// <summary>
    /// Stores credentials that a registry accepted. Returns false if they are stored unencrypted in the file, without a helper.
    /// </summary>
    internal async Task<bool> StoreAsync(string domain, RegistryAuth credentials, CancellationToken stop)
    {
        var (settings, key) = (config.Read(), RegistryNames.KeyOf(domain));
        var helper = HelperOf(settings, key);
        var entry = new JsonObject();
        if (helper is not null)
            await helper.StoreAsync(key, credentials, stop);
        else
            entry["auth"] = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{credentials.Username}:{credentials.Password}"));
        if (settings["auths"] is not JsonObject auths)
            settings["auths"] = auths = [];
        auths[key] = entry;
        config.Write(settings);
        return helper is not null;
    }

    internal async Task EraseAsync(string domain, CancellationToken stop)
    {
        var (settings, key) = (config.Read(), RegistryNames.KeyOf(domain));
        if (HelperOf(settings, key) is { } helper)
            await helper.EraseAsync(key, stop);
        if (settings["auths"] is JsonObject auths && auths.Remove(key))
            config.Write(settings);
    }

    /// <exception cref="RegistryLoginException">The variable's text is not JSON.</exception>
    private JsonObject? FromVariable
    {
        get
        {
            if (config.Credentials is not { Length: > 0 } text)
                return null;
            try
            {
                return (JsonNode.Parse(text) as JsonObject)?["auths"] as JsonObject;
            }
            catch (JsonException e)
            {
                throw new RegistryLoginException($"{Variable} is not valid JSON: {e.Message}");
            }
        }
    }

    /// <summary>Earlier clients wrote the registry's address instead of its name.</summary>
    private static JsonNode? Entry(JsonObject? auths, string key, string domain) =>
        auths?[key] ?? auths?.FirstOrDefault(a => RegistryNames.Parse(a.Key) == domain).Value;

    internal string FilePath => config.FilePath;

    private static CredentialHelper? HelperOf(JsonObject settings, string key) =>
        ((string?)(settings["credHelpers"] as JsonObject)?[key] ?? (string?)settings["credsStore"]) is { Length: > 0 } name
            ? new(name)
            : null;

    private static RegistryAuth FromEntry(JsonNode entry, string key) => new()
    {
        Auth = (string?)entry["auth"],
        Username = (string?)entry["username"],
        Password = (string?)entry["password"],
        IdentityToken = (string?)entry["identitytoken"],
        RegistryToken = (string?)entry["registrytoken"],
        ServerAddress = key,
    };
}
