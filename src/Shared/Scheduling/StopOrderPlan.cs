using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Shared.Scheduling;

/// <summary>Orders the stop of a stack, so that a program can finish its work with the services that it uses.</summary>
public static class StopOrderPlan
{
    /// <summary>
    /// The names of the services that stop together, dependents first. Many files state no dependency on their databases, so a service that
    /// writes a volume and depends on nothing comes last.
    /// </summary>
    public static List<List<string>> Plan(List<ServiceSpec> services)
    {
        var waves = new List<List<string>>();
        while (services.Count > 0)
        {
            var needed = services.SelectMany(spec => spec.Orch?.DependsOn ?? []).Select(need => need.Service)
                .ToHashSet(StringComparer.Ordinal);
            var free = services.FindAll(spec => !needed.Contains(spec.Name));
            var wave = free.TrueForAll(IsDatabase) ? services : free.FindAll(spec => !IsDatabase(spec));
            waves.Add(wave.ConvertAll(spec => spec.Name));
            services = services.FindAll(spec => !waves[^1].Contains(spec.Name));
        }

        return waves;
    }

    private static bool IsDatabase(ServiceSpec spec)
    {
        var usesOthers = spec.Orch is { DependsOn.Count: > 0 } || DataServices.IsApplication(spec);
        return !usesOthers && DataServices.MayWrite(VolumeMounts.All(spec.TaskTemplate));
    }
}
