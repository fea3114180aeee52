using System.Runtime.CompilerServices;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Settings;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>The context of all services' labels: the options of Traefik's own configuration, and the managers' release.</summary>
public sealed class TraefikSetup
{
    internal const string FileProvider = "@file";

    private static readonly ConditionalWeakTable<TraefikConfig, Dictionary<string, TraefikSection>> Parsed = [];

    /// <summary>The paths below which the options are grouped by the next word, a name.</summary>
    private static readonly string[] Groups = ["http.middlewares.", "entrypoints.", "certificatesresolvers.", "tls.options.", "providers."];

    private readonly Dictionary<string, TraefikSection> sections;

    internal TraefikSetup(TraefikConfig? config, TraefikSupport support) =>
        (sections, IsGiven, Support) = (config is null ? [] : Parsed.GetValue(config, Group), config is not null, support);

    internal TraefikSupport Support { get; }

    internal bool IsExtended => Support >= TraefikSupport.Extended;

    internal bool ReadsTcp => Support == TraefikSupport.Full;

    /// <summary>See <see cref="ProxyConfig.Traefik"/>.</summary>
    internal bool IsGiven { get; }

    /// <summary>Whether the option has an effect here. The others may hold credentials, and are not stored.</summary>
    public static bool Reads(string key) => key.ToLowerInvariant().Split('.') is ["http", "middlewares", not "", not "", ..]
        or ["entrypoints", not "", "address" or "asdefault"] or ["entrypoints", not "", "http", "middlewares" or "tls" or "redirections",
            ..]
        or ["certificatesresolvers", not "", "acme", "dnschallenge", ..] or ["tls", "options", not "", ..]
        or ["providers", "docker" or "swarm", "exposedbydefault" or "constraints"];

    internal static Problem DescribeUnread(string key) => new(
        "Proxy.Traefik",
        $"orch does not read Traefik's option '{key}': it reads middlewares, entry points, TLS options, dnsChallenge, exposedByDefault "
        + "and constraints");

    internal TraefikSection? FindMiddleware(string name) => sections.GetValueOrDefault($"http.middlewares.{name}");

    internal TraefikSection? FindEntryPoint(string name) => sections.GetValueOrDefault($"entrypoints.{name.ToLowerInvariant()}");

    /// <summary>The entry points of a router that names none.</summary>
    internal IEnumerable<string> DefaultEntryPoints()
    {
        var all = sections.Where(section => section.Key.StartsWith("entrypoints.", StringComparison.Ordinal))
            .Select(section => section.Value).OrderBy(section => section.Name, StringComparer.Ordinal).ToList();
        var marked = all.FindAll(section => section.Find("asdefault")?.Flag == true);
        return (marked.Count > 0 ? marked : all).Select(section => section.Name);
    }

    /// <summary>Null for an entry point that may be private. Containers often listen on other ports than 80 and 443.</summary>
    internal string? SchemeOf(string entryPoint) => FindEntryPoint(entryPoint)?.Find("address")?.Value.Split('/')[0] switch
    {
        ":80" or "0.0.0.0:80" or "[::]:80" => "http",
        ":443" or "0.0.0.0:443" or "[::]:443" => "https",
        null or [':', ..] or ['0', '.', ..] or ['[', ':', ':', ']', ..] => TraefikRouter.SchemeOf(entryPoint),
        _ => null,
    };

    /// <summary>The TCP port of an entry point that listens on all addresses; null if it does not, or if its address is unknown.</summary>
    internal int? PortOf(string entryPoint)
    {
        var address = FindEntryPoint(entryPoint)?.Find("address")?.Value.Replace("/tcp", "", StringComparison.OrdinalIgnoreCase) ?? "";
        var colon = address.LastIndexOf(':');
        var isPublic = colon >= 0 && address[..colon] is "" or "0.0.0.0" or "[::]";
        return isPublic && SettingSyntax.ParseCount(address[(colon + 1)..]) is > 0 and <= 65535 and var port ? port : null;
    }

    internal bool UsesDns(string resolver) => sections.GetValueOrDefault($"certificatesresolvers.{resolver.ToLowerInvariant()}")?.Labels
        .Any(option => option.Flag != false) == true;

    /// <summary>Whether the TLS options are known to admit clients without a certificate.</summary>
    internal bool AdmitsAllClients(string options) =>
        sections.GetValueOrDefault($"tls.options.{options.ToLowerInvariant().Split('@')[0]}") is { } found
            ? !found.Labels.Any(option => option.Name.StartsWith("clientauth", StringComparison.Ordinal))
            : options == "default" || (IsExtended && options == "default" + FileProvider);

    /// <summary>An option of the provider for Docker or Swarm.</summary>
    internal TraefikLabel? FindProviderOption(string name) =>
        sections.GetValueOrDefault("providers.swarm")?.Find(name) ?? sections.GetValueOrDefault("providers.docker")?.Find(name);

    private static Dictionary<string, TraefikSection> Group(TraefikConfig config)
    {
        var groups = new Dictionary<string, TraefikSection>(StringComparer.Ordinal);
        foreach (var (key, value) in config.Options.OrderBy(option => option.Key, StringComparer.Ordinal))
        {
            if (Array.Find(Groups, group => key.StartsWith(group, StringComparison.OrdinalIgnoreCase)) is not { } prefix)
                continue;
            var parts = key[prefix.Length..].Split('.', 2);
            var name = parts[0].ToLowerInvariant();
            if (!groups.TryGetValue(prefix + name, out var section))
                groups[prefix + name] = section = new(name, new List<TraefikLabel>());
            ((List<TraefikLabel>)section.Labels).Add(new(key, parts is [_, var option] ? option : "", (value ?? "").Trim()));
        }

        return groups;
    }
}
