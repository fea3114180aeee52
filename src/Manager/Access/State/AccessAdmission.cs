using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Manager.Access.State;

/// <summary>Refuses an <c>allow</c> that the cluster could not enforce.</summary>
internal static class AccessAdmission
{
    internal static IEnumerable<Problem> Check(ClusterState state, Command command)
    {
        var specs = ListSpecs(command).Where(AccessValidation.StatesRules).ToList();
        if (specs.Count == 0)
            return [];
        var after = CommandApplier.DryRun(state, command).State;
        return from spec in specs
               let member = spec.Orch?.Allow.Count > 0 ? AccessValidation.ServiceMember : AccessValidation.PortMember
               let prefix = command is DeployStack ? $"services.{spec.Name}." : ""
               from problem in ClusterCapabilities.AccessRules.Check(state.Nodes.Values, member).Concat(CheckNetworks(after, spec.Name))
               select problem with { Where = prefix + problem.Where };
    }

    /// <summary>Null if the node may join. It passes over all services, but only for an older node.</summary>
    internal static string? RefuseNode(ClusterState state, Node node) => !ClusterCapabilities.AccessRules.IsSupportedBy(node)
        && state.Services.Values.FirstOrDefault(one => AccessValidation.StatesRules(one.Spec)) is { } service
            ? $"{node.Description?.Hostname} would admit every client of service {service.Spec.Name}, which has \"allow\": "
                + $"upgrade it to orch {ClusterCapabilities.AccessRules.Release} first"
            : null;

    /// <summary>Managers that could not store the rules get a spec without them. Only a port's implied rule can be among them.</summary>
    internal static ServiceSpec WithoutRules(ServiceSpec spec) => spec with
    {
        Orch = spec.Orch is { } own ? own with { Allow = [] } : null,
        EndpointSpec = spec.EndpointSpec is { } endpoint && endpoint.Ports.Any(port => port.Allow.Count > 0)
            ? endpoint with { Ports = [.. endpoint.Ports.Select(port => port with { Allow = [] })] }
            : spec.EndpointSpec,
    };

    private static IReadOnlyList<ServiceSpec> ListSpecs(Command command) => command switch
    {
        CreateService create => [create.Spec],
        UpdateService { Rollback: false } update => [update.Spec],
        DeployStack deploy => deploy.Spec.Services,
        _ => [],
    };

    private static IEnumerable<Problem> CheckNetworks(ClusterState after, string name) =>
        from attachment in after.ServiceIndex.Named(name)?.Spec is { Orch.Allow.Count: > 0 } spec ? spec.TaskTemplate.Networks : []
        let network = after.Networks.GetValueOrDefault(new(attachment.Target))
        let reason = DirectNetworks.Contains(network) ? "orch does not carry its packets between nodes"
            : network is not null && NetworkSwitch.Multicast.IsOn(network.Options) ? "its option multicast lets a task use any address"
            : null
        where reason is not null
        select new Problem(AccessValidation.ServiceMember, $"\"allow\" cannot be enforced on network {network!.Name}: {reason}");
}
