namespace Orchestrator.Shared.Model.Formats;

/// <summary>The names of registries in image names and in files of credentials.</summary>
public static class RegistryNames
{
    /// <summary>The registry of images that do not name one.</summary>
    public const string Hub = "docker.io";

    /// <summary>The folder on Docker Hub of images that do not name a user.</summary>
    public const string Official = "library/";

    /// <summary>Docker Hub's key in files of credentials, kept from its first days.</summary>
    private const string HubKey = "https://index.docker.io/v1/";

    /// <summary>A registry's name in image names, given its name or address; null or empty means Docker Hub.</summary>
    public static string Parse(string? server)
    {
        if (string.IsNullOrEmpty(server))
            return Hub;
        var scheme = server.IndexOf("://", StringComparison.Ordinal);
        var host = (scheme < 0 ? server : server[(scheme + 3)..]).Split('/')[0];
        return host is "index.docker.io" or "registry-1.docker.io" ? Hub : host;
    }

    /// <summary>Divides an image's name (without tag and digest) into registry and repository, by Docker's defaults.</summary>
    public static (string Registry, string Repository) Split(string name)
    {
        // The first component is a registry when it could not be a user's name: a dot, a port, "localhost" or an upper-case letter.
        var slash = name.IndexOf('/', StringComparison.Ordinal);
        var first = slash < 0 ? "" : name[..slash];
        var isNamed = slash >= 0
            && (first.Contains('.') || first.Contains(':') || first == "localhost" || first.Any(char.IsAsciiLetterUpper));
        var (registry, repository) = isNamed ? (first, name[(slash + 1)..]) : (Hub, name);
        if (registry == "index.docker.io")
            registry = Hub;
        return (registry, registry == Hub && !repository.Contains('/') ? Official + repository : repository);
    }

    /// <summary>Whether two names mean one registry. Host names have no case, and 443 is the port of a name without one.</summary>
    public static bool AreSame(string left, string right) => Canonical(left).Equals(Canonical(right), StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether a login's server is a common way to write the registry: its host without the port, or a name of the Hub.</summary>
    public static bool IsAlias(string server, string registry) => registry == Hub
        ? server is "hub.docker.com" or "registry.hub.docker.com" or "registry.docker.io"
        : registry.StartsWith(server + ":", StringComparison.OrdinalIgnoreCase);

    /// <summary>The registry's key in a file of credentials.</summary>
    public static string KeyOf(string registry) => registry == Hub ? HubKey : registry;

    private static string Canonical(string name) => Parse(name.EndsWith(":443", StringComparison.Ordinal) ? name[..^4] : name);

    /// <summary>Without a registry's name, the command logs in to Docker Hub.</summary>
    public static string LoginCommand(string domain) => domain == Hub ? "orch login" : $"orch login {domain}";
}
