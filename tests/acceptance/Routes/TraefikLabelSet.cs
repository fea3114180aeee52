using System.Text.Json;

namespace Orchestrator.Tests.Acceptance.Routes;

/// <summary>Middlewares of Traefik, and a router for each one and for each ordered pair: as labels, and as Traefik's own file.</summary>
internal static class TraefikLabelSet
{
    private static readonly Dictionary<string, string[]> Middlewares = new(StringComparer.Ordinal)
    {
        ["password"] = ["basicauth.users=a:{SHA}hvfkN/qlp/zhXR3cuerq6jd2Z7g="],
        ["login"] = ["forwardauth.address=http://helper:8000/auth", "forwardauth.authresponseheaders=X-User"],
        ["office"] = ["ipallowlist.sourcerange=192.0.2.0/24"],
        ["errors"] = ["errors.status=401-404", "errors.service=helper", "errors.query=/page/{status}", "errors.statusrewrites.401=402"],
        ["strip"] = ["stripprefix.prefixes=/api"],
        ["moved"] = ["redirectregex.regex=^(.*)/old$", "redirectregex.replacement=${1}/new"],
        ["away"] = ["redirectregex.regex=^http://[^/]+/.*", "redirectregex.replacement=https://status.test/tonight"],
        ["headers"] = ["headers.customrequestheaders.X-Extra=in", "headers.customresponseheaders.X-Extra=out"],
        ["cors"] = ["headers.accesscontrolalloworiginlist=https://app.test"],
        ["compress"] = ["compress.encodings=gzip"],
    };

    private static readonly string[] ListOptions =
        ["middlewares", "users", "authresponseheaders", "sourcerange", "status", "prefixes", "accesscontrolalloworiginlist", "encodings"];

    /// <summary>Their middlewares, joined by hyphens. Each is the first label of its router's host.</summary>
    internal static IReadOnlyList<string> Routers { get; } =
    [
        .. Middlewares.Keys,
        .. from first in Middlewares.Keys from second in Middlewares.Keys where first != second select $"{first}-{second}",
    ];

    /// <summary>Without <c>traefik.</c></summary>
    private static IEnumerable<string> Options =>
    [
        .. Middlewares.SelectMany(middleware => middleware.Value.Select(option => $"http.middlewares.{middleware.Key}.{option}")),
        .. Routers.SelectMany(name => new[] { $"rule=Host(`{name}.test`)", $"middlewares={name.Replace('-', ',')}", "service=site" }
            .Append("entrypoints=web").Select(option => $"http.routers.{name}.{option}")),
    ];

    /// <summary>A list in YAML.</summary>
    internal static string WriteLabels() => JsonSerializer.Serialize(
        Options.Append("enable=true").Append("http.services.site.loadbalancer.server.port=8000")
            .Select(option => $"traefik.{option.Replace("$", "$$", StringComparison.Ordinal)}"));

    /// <param name="server">The address and the port of the site's program.</param>
    internal static string WriteToml(string server) => string.Join('\n',
    [
        .. Options.Select(option => option.Replace("helper:8000", server, StringComparison.Ordinal).Split('=', 2)).Select(WriteOption),
        $"http.services.site.loadbalancer.servers = [{{url = 'http://{server}'}}]",
        $"http.services.helper.loadbalancer.servers = [{{url = 'http://{server}'}}]",
    ]);

    private static string WriteOption(string[] option) => option[0].Split('.')[^1] switch
    {
        "401" => $"{option[0]} = {option[1]}",
        var name when name == "entrypoints" || ListOptions.Contains(name) => $"{option[0]} = ['{option[1].Replace(",", "', '")}']",
        _ => $"{option[0]} = '{option[1]}'",
    };
}
