using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Routes.Traefik;

namespace Orchestrator.Shared.Routes;

/// <summary>The routes of a service, from whichever source has them. Each is valid, and none occurs twice.</summary>
/// <param name="Withheld">Routes that are claimed and not served, because their protection is not understood.</param>
/// <param name="Problems">One sentence for each label that is not understood.</param>
public sealed record EffectiveRoutes(IReadOnlyList<HttpRoute> Routes, IReadOnlyList<HttpRoute> Withheld, IReadOnlyList<string> Problems)
{
    public static EffectiveRoutes None { get; } = new([], [], []);

    /// <summary>The labels that <see cref="Problems"/> are about, by the problem.</summary>
    public IReadOnlyDictionary<string, string> ProblemLabels { get; init; } = Empty.Map;

    /// <summary>The names of Traefik's middlewares that were looked up among the other services. The routes change with them.</summary>
    public IReadOnlyList<string> SharedMiddlewares { get; init; } = [];

    /// <summary>The names of the middlewares of Traefik's own configuration that the labels themselves ask for.</summary>
    public IReadOnlyList<string> FileMiddlewares { get; init; } = [];

    /// <summary>The routes come from Traefik's labels, which name other services as DNS does.</summary>
    public bool IsFromTraefik { get; init; }

    /// <summary>The route's claim and its need for a certificate, without its other options, which may be invalid.</summary>
    public static HttpRoute Withhold(HttpRoute route) => new()
    {
        Host = route.Host, Path = route.Path, Match = route.Match, Conditions = route.Conditions, Schemes = route.Schemes,
        Challenge = route.Challenge, Protocol = route.IsTcp() ? route.Protocol : default,
        Published = route.IsTcp() ? route.Published : null,
    };
}

/// <summary>The service labels that set routes, for clients that drop <see cref="ServiceSpec.Orch"/>.</summary>
/// <remarks>
/// <c>orch.routes</c> lists routes in the short form, and <c>orch.routes.OPTION</c> applies to all of these. The labels
/// <c>orch.routes.NAME.OPTION</c> are a further route in the long form.
/// </remarks>
public static class RouteLabels
{
    public const string Prefix = "orch.routes";

    /// <summary>The service's own routes, else those of its labels, else those of Traefik's labels if the cluster reads them.</summary>
    /// <param name="middlewares">The definitions of one of Traefik's middlewares in the labels of all services, by its name.</param>
    /// <returns><see cref="EffectiveRoutes.None"/> itself for a service without any.</returns>
    public static EffectiveRoutes Effective(
        ServiceSpec spec, ProxyConfig? config, Func<string, IEnumerable<TraefikSection>>? middlewares = null,
        TraefikSupport support = TraefikSupport.Full)
    {
        if (spec.Orch is { Routes.Count: > 0 } own)
            return new(own.Routes, [], []);
        return AreUsedBy(spec) ? Parse(spec.Labels)
            : config is { TraefikLabels: true } && !spec.Mode.IsJob && TraefikLabels.AreUsedBy(spec)
                ? TraefikRoutes.Read(spec, new(config.Traefik, support), middlewares) with { IsFromTraefik = true }
            : EffectiveRoutes.None;
    }

    public static bool AreUsedBy(ServiceSpec spec) => spec.Labels.Count > 0 && spec.Labels.Keys.Any(IsLabel);

    /// <summary>A route with a problem is withheld, since the mistyped label may be its protection.</summary>
    public static EffectiveRoutes Parse(IReadOnlyDictionary<string, string> labels)
    {
        var (routes, withheld, problems) = (new List<HttpRoute>(), new List<HttpRoute>(), new OrderedDictionary<string, string>());
        var (claims, count, length) = (new HashSet<RouteClaim>(), 0, 0L);
        var groups = labels.Where(label => IsLabel(label.Key)).OrderBy(label => label.Key, StringComparer.Ordinal)
            .GroupBy(label => GroupLabel(label.Key, labels), StringComparer.Ordinal);
        foreach (var group in groups)
        {
            var options = group.Where(label => label.Key != group.Key)
                .Select(label => KeyValuePair.Create(label.Key[(group.Key.Length + 1)..], label.Value ?? "")).ToList();
            var addresses = RouteOptions.Split(group.Key == Prefix ? labels.GetValueOrDefault(Prefix) ?? "" : "");
            if (addresses.Length == 0 && !options.Exists(option => option.Key == "host"))
            {
                problems[ControlCharacters.Escape(DescribeMissingHost(group.Key))] = group.Key;
                continue;
            }

            foreach (var address in addresses.Select(RouteOptions.Expand).DefaultIfEmpty([]))
            {
                if (++count > RouteValidation.MaxRoutes)
                    return new([], [], [$"a service has at most {RouteValidation.MaxRoutes} routes"]);
                if ((length += address.Concat(options).Sum(o => (long)o.Key.Length + o.Value.Length)) > RouteValidation.MaxTotalLength)
                    return new([], [], [RouteValidation.TooLong]);
                var found = new List<Problem>();
                var route = RouteOptions.Parse([.. address, .. options], found);
                found.AddRange(address.Where(part => options.Exists(option => option.Key == part.Key))
                    .Select(part => new Problem(part.Key, $"'{part.Key}' is already set by the label {group.Key}")));
                found.ForEach(problem => Report(Place(labels, group.Key, problem.Where), problem.Message));
                if (found.Exists(problem => problem.Where is "host" or "path" or "match" or "published"))
                    continue;
                if (!claims.Add(RouteClaim.From(route)))
                    Report(Place(labels, group.Key, "host"), $"route {RouteClaim.From(route)} is listed twice");
                else if (found.Count == 0)
                    routes.Add(route);
                else
                    withheld.Add(EffectiveRoutes.Withhold(route));
            }
        }

        if (routes.SelectMany(RoutePatterns.List).Distinct(StringComparer.Ordinal).Count() > RoutePatterns.MaxPatterns)
            return new([], [], [RouteValidation.TooManyPatterns]);
        return new(routes, withheld, [.. problems.Keys]) { ProblemLabels = problems };

        void Report(string label, string message) => problems[ControlCharacters.Escape($"label '{label}': {message}")] = label;
    }

    public static bool IsLabel(string key) =>
        key.StartsWith(Prefix, StringComparison.Ordinal) && (key.Length == Prefix.Length || key[Prefix.Length] == '.');

    /// <summary>The common beginning of the labels that describe the same routes as this one.</summary>
    /// <remarks>Earlier releases lacked some options, so a route may have the name of such an option.</remarks>
    private static string GroupLabel(string key, IReadOnlyDictionary<string, string> labels) =>
        key.Split('.', 4) is [_, _, var name, _]
        && (!RouteOptions.Keys.Contains(name) || (RouteKeys.Extended.Contains(name) && labels.ContainsKey($"{Prefix}.{name}.host")))
            ? $"{Prefix}.{name}"
            : Prefix;

    private static string Place(IReadOnlyDictionary<string, string> labels, string group, string option) =>
        labels.ContainsKey($"{group}.{option}") ? $"{group}.{option}" : group;

    private static string DescribeMissingHost(string group) =>
        $"the labels {group}.* need a host, as in {(group == Prefix ? Prefix : group + ".host")}=shop.example";
}
