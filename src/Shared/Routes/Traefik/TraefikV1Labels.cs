using System.Globalization;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>Translates one frontend of Traefik 1 into a router, a service and middlewares of version 2.</summary>
/// <param name="name">The name of the router and of the service.</param>
internal sealed class TraefikV1Labels(string name, TraefikLabels target)
{
    /// <summary>Begins the names of the translated sections, so that no other service can refer to them.</summary>
    internal const char Mark = '#';

    private static readonly string[] Roots = ["frontend", "backend", "port", "protocol", "weight", "domain"];

    private readonly List<string> middlewares = [];

    /// <summary>A label is <c>traefik.OPTION</c>, or <c>traefik.SEGMENT.OPTION</c> for one of several frontends.</summary>
    internal static bool IsLabel(TraefikLabel label) => label.Name.Split('.', 3).Take(2).Any(Roots.Contains);

    /// <summary>The labels without a segment are the defaults of all segments, and a frontend only if there is no segment.</summary>
    internal static void Translate(IReadOnlyList<TraefikLabel> labels, TraefikLabels target)
    {
        var segments = labels.ToLookup(label => label.Name.Split('.', 2)[0] is var first && !Roots.Contains(first) ? first : "");
        foreach (var segment in segments.Where(s => s.Key.Length > 0 || segments.Count == 1).Take(TraefikLabels.MaxRouters + 1))
        {
            var own = segment.Key.Length == 0 ? [] : segment.Select(l => new TraefikLabel(l.Key, l.Option.Split('.', 2)[1], l.Value));
            new TraefikV1Labels(Mark + segment.Key, target).Translate([.. own.Concat(segments[""]).DistinctBy(label => label.Name)]);
        }
    }

    private void Translate(List<TraefikLabel> labels)
    {
        foreach (var label in labels)
            Translate(label);
        Add("routers", labels[0], "service", name);
        Add("services", labels[0], "loadbalancer.passhostheader", "true");
        Add("routers", labels[0], "middlewares", string.Join(',', middlewares));
        if (labels.Find(label => label.Name == "frontend.rule") is { } rule)
            Add("routers", rule, TraefikRouter.RuleLength, rule.Value.Length.ToString(CultureInfo.InvariantCulture));
    }

    private void Translate(TraefikLabel label)
    {
        Action translate = label.Name.Split('.') switch
        {
            ["port"] => () => Add("services", label, "loadbalancer.server.port"),
            ["protocol"] => () => Add(
                "services", label, "loadbalancer.server.scheme", label.Value switch { "ws" => "http", "wss" => "https", _ => null }),
            ["backend"] or ["backend", "loadbalancer", "swarm"] => () => { }, // the proxy needs neither a name nor a virtual address
            ["backend", "loadbalancer", "sticky" or "stickiness"] => () => Add("services", label, "loadbalancer.sticky.cookie"),
            ["backend", "loadbalancer", "stickiness", "cookiename"] => () => Add("services", label, "loadbalancer.sticky.cookie.name"),
            ["backend", "buffering", var option] => () => Use(label, "buffering." + option),
            ["frontend", "rule"] => () => Rule(label),
            ["frontend", ("entrypoints" or "priority") and var option] => () => Add("routers", label, option),
            ["frontend", "passhostheader"] => () => Add("services", label, "loadbalancer.passhostheader"),
            ["frontend", "auth", "basic"] => () => Use(label, "basicauth.users"),
            ["frontend", "auth", "basic", var option] => () => Use(label, "basicauth." + option),
            ["frontend", "auth", "forward", var option] => () => Use(label, "forwardauth." + option),
            ["frontend", "whitelist", "sourcerange"] or ["frontend", "whitelistsourcerange"] => () => Use(label, "ipallowlist.sourcerange"),
            ["frontend", "whitelist", "usexforwardedfor"] when label.Flag == false => () => { },
            ["frontend", "redirect", "entrypoint"] => () => Use(label, "redirectscheme.scheme", TraefikRouter.SchemeOf(label.Value) ?? ""),
            ["frontend", "redirect", ("regex" or "replacement") and var option] => () => Use(label, "redirectregex." + option),
            ["frontend", "redirect", "permanent"] => () => { },
            ["frontend", "headers", ("customrequestheaders" or "customresponseheaders") and var option] => () => Headers(label, option),
            ["frontend", "headers", var option] => () => Use(label, "headers." + option),
            ["frontend", "ratelimit", "rateset", var set, var option] => () => Use(label, "ratelimit." + option, instance: set),
            ["frontend", "ratelimit", "extractorfunc"] when label.Value == "client.ip" => () => { },
            ["frontend", "ratelimit" or "errors", ..] or ["backend" or "weight" or "domain", ..] => () => target.Problems.Ignore(label),
            _ => () => Use(label, label.Name), // an unknown kind of middleware, which withholds the route
        };
        translate();
    }

    /// <summary>From <c>Host:a,b;PathPrefixStrip:/c</c> to <c>Host(`a`,`b`) &amp;&amp; PathPrefix(`/c`)</c> and a middleware.</summary>
    private void Rule(TraefikLabel label)
    {
        var matchers = new List<string>();
        foreach (var part in label.Value.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            var (matcher, values) = part.Split(':', 2) is [var first, var rest] ? (first.Trim(), rest.Trim()) : (part, "");
            var kind = matcher.ToLowerInvariant();
            if (kind is "pathprefixstrip" or "pathstrip")
                Use(label, "stripprefix.prefixes", values);
            if (kind is "addprefix" or "replacepath")
                Use(label, kind == "addprefix" ? "addprefix.prefix" : "replacepath.path", values);
            if (kind is "replacepathregex" or "pathprefixstripregex" or "pathstripregex")
                Use(label, matcher, values);
            if (kind is "addprefix" or "replacepath" or "replacepathregex")
                continue;
            var arguments = values.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Select(v => $"`{v}`");
            var function = kind.StartsWith("pathprefixstrip", StringComparison.Ordinal) ? "PathPrefix"
                : kind.StartsWith("pathstrip", StringComparison.Ordinal) ? "Path"
                : matcher;
            matchers.Add($"{function}({string.Join(',', arguments)})");
        }

        Add("routers", label, "rule", string.Join(" && ", matchers));
    }

    /// <summary>The value is <c>NAME:VALUE||NAME:VALUE</c>.</summary>
    private void Headers(TraefikLabel label, string option)
    {
        foreach (var header in label.Value.Split("||", StringSplitOptions.RemoveEmptyEntries))
        {
            if (header.Split(':', 2, StringSplitOptions.TrimEntries) is [var key, var value])
                Use(label, $"headers.{option}.{key}", value);
            else
                target.Problems.Ignore(label, "write headers as NAME:VALUE||NAME:VALUE");
        }
    }

    private void Add(string kind, TraefikLabel label, string option, string? value = null) =>
        target.Add(kind, name, new(label.Key, option, value ?? label.Value));

    private void Use(TraefikLabel label, string option, string? value = null, string instance = "")
    {
        var middleware = $"{name}.{option.Split('.')[0]}.{instance}".ToLowerInvariant();
        if (target.Find("middlewares", middleware) is null)
            middlewares.Add(middleware);
        target.Add("middlewares", middleware, new(label.Key, option, value ?? label.Value));
    }
}
