using System.Net;
using Orchestrator.Runtime.Network;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Worker.Network.Plan;

/// <summary>
/// Finds the addresses that a task gets for its <see cref="OwnName"/>s. Its own comes first, because programs listen on that one. The other
/// replicas and services with the name follow, because programs find their peers so. A task that it replaces is not among them.
/// </summary>
/// <param name="names">The names on one network.</param>
internal sealed class OwnNamePlan(Dictionary<string, DnsName> names)
{
    /// <summary>Each task has its own list, so the tasks of a larger service get the addresses that their peers get.</summary>
    private const int MaxReplicas = 64;

    private ILookup<string, DnsName> TasksByService => field ??=
        names.Values.Where(name => TaskNames.IsOwn(name.Name)).ToLookup(name => Parent(Parent(name.Name)), StringComparer.Ordinal);

    /// <param name="ofStack">The names of the task's stack.</param>
    internal IEnumerable<DnsName> List(SandboxRequest task, EndpointInfo endpoint, Dictionary<string, DnsName> ofStack)
    {
        var slot = Parent(task.Name);
        var service = Parent(slot);
        var replicas = TasksByService[service].Where(other => Parent(other.Name) != slot).Take(MaxReplicas).ToList();
        return from own in replicas.Count < MaxReplicas ? task.OwnNames : []
               where own.NetworkId == endpoint.NetworkId
               select new DnsName(own.Name, [.. endpoint.Addresses.Union(ListOthers(own.Name))]);

        // The name of one replica has no list of tasks.
        IEnumerable<IPAddress> ListOthers(string name) => names.ContainsKey(TaskNames.Prefix + name)
            ? replicas.SelectMany(other => other.Addresses).Concat(Find(ofStack, name).Except(Find(names, service)))
            : [];
    }

    private static IPAddress[] Find(Dictionary<string, DnsName> all, string name) => [.. all.GetValueOrDefault(name)?.Addresses ?? []];

    /// <summary>Cuts the last part off <c>SERVICE.SLOT.TASK</c>, or off <c>SERVICE.SLOT</c>.</summary>
    private static string Parent(string name) => name[..Math.Max(0, name.LastIndexOf('.'))];
}
