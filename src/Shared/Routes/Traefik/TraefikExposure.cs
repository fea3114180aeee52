using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Routes.Traefik;

/// <summary>Decides whether Traefik would have served a service at all. That depends on options of its provider.</summary>
internal static class TraefikExposure
{
    private const string Switch = "orch swarm update --traefik-option";

    private static readonly string[] Selectors = ["traefik.constraint-label", "traefik.tags"];

    /// <summary>Reports each doubt. A cluster that has served such services since release 0.11.0 goes on doing so.</summary>
    internal static bool IsExposed(ServiceSpec spec, TraefikSetup setup, TraefikProblems problems)
    {
        var isExposed = true;
        if (Find(spec, "traefik.enable") is null && setup.FindProviderOption("exposedbydefault") is var option && option?.Flag != true)
        {
            Doubt("traefik.enable", "the label is missing",
                option is null ? $"set it to true, or run: {Switch} providers.swarm.exposedByDefault=true" : "set it to true");
        }

        if (setup.FindProviderOption("constraints") is { } constraints)
        {
            if (constraints.Value.Length > 0 && !Meets(spec, constraints.Value))
                Doubt(constraints.Key, "the service does not meet this constraint", "give it the labels that the constraint names");
        }
        else if (Array.Find(Selectors, key => Find(spec, key) is { } value && !value.Contains("public", StringComparison.OrdinalIgnoreCase))
            is { } key)
        {
            Doubt(key, "it may choose a Traefik that is not public",
                $"remove it, or name the public one: {Switch} 'providers.swarm.constraints=Label(`{key}`,`VALUE`)'");
        }

        return isExposed;

        void Doubt(string label, string reason, string advice)
        {
            isExposed = !setup.IsGiven;
            if (setup.IsGiven)
                problems.Add(label, $"no route of the service is served, because {reason}: {advice}");
            else if (setup.IsExtended)
                problems.Add(label, $"the service is served to all clients, although {reason}: {advice}. Any such option ends that");
        }
    }

    /// <summary>Understands <c>Label(`key`,`value`)</c>, its negation, and conjunctions of these. No service meets another form.</summary>
    private static bool Meets(ServiceSpec spec, string constraints) =>
        constraints.Split("&&", StringSplitOptions.TrimEntries).All(term =>
            term.Split(['`', '"'], StringSplitOptions.TrimEntries) is [("Label(" or "!Label(") and var test, var key, ",", var value, ")"]
            && Find(spec, key) == value == (test[0] != '!'));

    private static string? Find(ServiceSpec spec, string key) =>
        spec.Labels.Concat(spec.TaskTemplate.ContainerSpec?.Labels ?? Empty.Map)
            .Where(label => label.Key.Equals(key, StringComparison.OrdinalIgnoreCase)).Select(label => label.Value?.Trim() ?? "")
            .FirstOrDefault();
}
