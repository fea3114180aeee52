using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Networking;

namespace Orchestrator.Manager.State.Proposals;

/// <summary>
/// Refuses a change after which one of <see cref="OwnPorts"/> has a second holder. It compares the states before and after, so the order in
/// which the two came does not matter, and a conflict that exists blocks no other change.
/// </summary>
internal static class OwnPortChecks
{
    internal static IEnumerable<Problem> Check(ClusterState state, Command command)
    {
        if (!Concerns(state, command))
            return [];
        var (known, opened) = (Find(state).ToList(), OwnPorts.InUse(state).ToList());
        return Find(CommandApplier.DryRun(state, command).State).Except(known).Select(conflict =>
            conflict.Service is { } service && opened.Contains(conflict.Port)
                ? new Problem(Locate(command, service), $"{Name(conflict.Port)} is in use by {conflict.Port.Purpose}: "
                    + $"publish another port{Advise(conflict.Port)}")
                : new(conflict.Port.Member, $"{Name(conflict.Port)} is needed for {conflict.Port.Purpose}, and is in use by "
                    + $"{conflict.Holder}: free it{Advise(conflict.Port)}"));
    }

    /// <summary>Most deploys publish none of these ports, and need no dry run.</summary>
    private static bool Concerns(ClusterState state, Command command) => command switch
    {
        CreateService create => Publishes(state, create.Spec),
        UpdateService update => update.Rollback || Publishes(state, update.Spec),
        DeployStack deploy => deploy.Spec.Services.Any(spec => Publishes(state, spec))
            || deploy.Spec.Networks.Any(network => NetworkEncryption.IsOn(network.Options)),
        CreateNetwork create => NetworkEncryption.IsOn(create.Spec.Options),
        _ => command is UpdateSwarm or SetRegistry or UserCommand or RestoreService or RestoreStack,
    };

    private static bool Publishes(ClusterState state, ServiceSpec spec) => spec.EndpointSpec is { Ports: [_, ..] ports }
        && OwnPorts.Reserved(state).Any(own => ports.Any(port => port.PublishedPort == own.Number));

    private static IEnumerable<PortConflict> Find(ClusterState state)
    {
        var ports = OwnPorts.InUse(state).ToList();
        foreach (var (at, own) in ports.Index())
        {
            foreach (var earlier in ports.Take(at).Where(other => (other.Protocol, other.Number) == (own.Protocol, own.Number)))
                yield return new(own, earlier.Purpose, null);
            foreach (var service in state.ServiceIndex.References.Publishing(own.Number).Select(id => state.Services[id]))
            {
                if (!service.PendingDelete && ServiceEndpoints.HeldPorts(service).Any(held => Takes(held, own)))
                    yield return new(own, $"service {service.Spec.Name}", service.Spec.Name);
            }
        }
    }

    private static bool Takes(PortConfig held, OwnPort own) => held.PublishedPort == own.Number && held.Protocol == own.Protocol
        && (!own.IsOnSomeNodes || (held.PublishMode == "ingress" && held.HostIp is null or "" or "0.0.0.0" or "::"));

    private static string Locate(Command command, string service) =>
        command is DeployStack ? $"services.{service}.EndpointSpec.Ports" : "EndpointSpec.Ports";

    private static string Name(OwnPort own) => FormattableString.Invariant($"port {own.Number}/{own.Protocol}");

    private static string Advise(OwnPort own) => own.Flag is null ? "" : $", or choose another one for {own.Purpose} with {own.Flag}";

    /// <param name="Holder">The other one that has the port.</param>
    /// <param name="Service">Its name, if it is a service.</param>
    private sealed record PortConflict(OwnPort Port, string Holder, string? Service);
}
