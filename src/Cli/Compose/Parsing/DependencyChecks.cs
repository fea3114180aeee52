using Orchestrator.Cli.Compose.Syntax;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Cli.Compose.Parsing;

/// <summary>Checks the dependencies between services when all services are known.</summary>
/// <remarks>
/// Docker's <c>stack deploy</c> ignores <c>depends_on</c>, so files in use may list services that no longer exist. Such a name without
/// conditions gives a warning. An entry with conditions is not found in such files, so a missing service there is a problem, as in compose.
/// </remarks>
/// <param name="leftOut">Services whose profiles are not enabled.</param>
/// <param name="problems">Receives the problems and warnings.</param>
internal sealed class DependencyChecks(HashSet<string> leftOut, ProblemList problems)
{
    /// <summary>The limit for the cycles that are broken with a warning. The search begins again after each.</summary>
    internal const int MaxCycles = 1000;

    /// <returns>The services with their valid dependencies.</returns>
    internal IReadOnlyList<ComposeService> Check(IReadOnlyList<ComposeService> services)
    {
        var names = services.Select(s => s.Name).ToHashSet(StringComparer.Ordinal);
        var awaited = services.SelectMany(s => s.DependsOn).Where(d => d.Condition == DependencyCondition.Completed).Select(d => d.Service)
            .ToHashSet(StringComparer.Ordinal);
        List<ComposeService> found = [.. services.Select(
            s => RunOnce(s, awaited) with { DependsOn = [.. s.DependsOn.Where(d => IsThere(s, d, names))] })];
        BreakCycles(found);
        var byName = found.ToDictionary(s => s.Name, StringComparer.Ordinal);
        foreach (var service in found)
        {
            foreach (var need in service.DependsOn)
            {
                if (byName.TryGetValue(need.Service, out var other))
                    CheckCondition(service, need, other);
            }
        }

        return found;
    }

    private bool IsThere(ComposeService service, ComposeDependency need, HashSet<string> names)
    {
        if (names.Contains(need.Service) || !need.Required)
            return true;
        if (leftOut.Contains(need.Service))
        {
            problems.Add(need.At, $"services.{service.Name} depends on '{need.Service}', which is not deployed: --profile or COMPOSE_PROFILES enables none of its profiles");
            return true;
        }

        var hint = problems.Suggest(need.Service, names);
        if (!need.IsNameAlone)
        {
            problems.Add(need.At, $"services.{service.Name} depends on '{need.Service}', which the file does not declare{hint}");
            return true;
        }

        problems.Warn($"{need.At}: services.{service.Name} does not wait for '{need.Service}', which the file does not declare{hint}");
        return false;
    }

    /// <summary>
    /// Compose restarts a container only if the file says so. So a service that others expect to complete runs until it succeeds, and not
    /// again after that.
    /// </summary>
    private static ComposeService RunOnce(ComposeService service, HashSet<string> awaited) =>
        service.RestartPolicy is null && !service.Mode.IsJob && awaited.Contains(service.Name)
            ? service with { RestartPolicy = new RestartPolicy { Condition = RestartCondition.OnFailure } }
            : service;

    private void BreakCycles(List<ComposeService> services)
    {
        var indexes = services.Index().ToDictionary(s => s.Item.Name, s => s.Index, StringComparer.Ordinal);
        var needs = services.ToDictionary(s => s.Name, Needs, StringComparer.Ordinal);
        for (var opened = 0; DependencyCycle.Find(needs) is { } cycle; opened++)
        {
            var order = string.Join(" → ", cycle);
            var links = cycle.Zip(cycle.Skip(1), (from, to) => (Index: indexes[from], To: to))
                .Select(l => (l.Index, Need: services[l.Index].DependsOn.First(d => d.Service == l.To))).ToList();
            if (links.Exists(l => !l.Need.IsNameAlone))
            {
                problems.Add(links[0].Need.At, $"services depend on each other in a cycle: {order}");
                return;
            }

            if (opened == MaxCycles)
                throw new StackLimitException(links[0].Need.At, $"services depend on each other in more than {MaxCycles} cycles");
            var open = links[^1];
            var service = services[open.Index];
            problems.Warn($"{open.Need.At}: services depend on each other in a cycle ({order}), "
                + $"so services.{service.Name} does not wait for '{open.Need.Service}'");
            services[open.Index] = service with { DependsOn = [.. service.DependsOn.Where(d => d != open.Need)] };
            needs[service.Name] = Needs(services[open.Index]);
        }

        static IReadOnlyList<string> Needs(ComposeService service) => [.. service.DependsOn.Select(d => d.Service)];
    }

    private void CheckCondition(ComposeService service, ComposeDependency need, ComposeService other)
    {
        if (need.Condition == DependencyCondition.Completed && !other.Mode.IsJob && other.RestartPolicy?.Condition == RestartCondition.Any)
        {
            problems.Add(
                need.At,
                $"services.{service.Name} waits for '{need.Service}' to complete, but '{need.Service}' restarts whenever it exits: "
                + $"set its deploy.restart_policy.condition to 'none' or 'on-failure'");
        }
        else if (need.Condition == DependencyCondition.Completed && other.RunsAtEveryDeploy is not null)
        {
            problems.Add(need.At, $"services.{service.Name} waits for '{need.Service}' to complete, so '{need.Service}' is a migration, "
                + "which runs at every deploy that changes the stack: remove its x-orch.run");
        }
        else if (need.Condition == DependencyCondition.Healthy && other.Container.Healthcheck is { Test: ["NONE", ..] })
        {
            problems.Add(need.At,
                $"services.{service.Name} waits for '{need.Service}' to be healthy, but the health check of '{need.Service}' is disabled");
        }
    }
}
