using System.Globalization;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Settings;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.Users.State;

/// <summary>Checks the parts of a stored spec against a deployer's rights. <see cref="ServiceChangePolicy"/> chooses the parts.</summary>
/// <param name="after">The state with the service, and with the objects that were created with it.</param>
internal sealed class ServicePolicy(DeployerScope scope, ClusterState after, Service service)
{
    private const string Container = "TaskTemplate.ContainerSpec";
    private const string Networks = "TaskTemplate.Networks";

    /// <summary>Lower ports are those of the host's own servers, such as ssh. A published port takes their connections.</summary>
    private const int FirstFreePort = 1024;

    /// <summary>The default ports of the Engine API, of the cluster and of the tunnels, which a Docker on the same host has too.</summary>
    private static readonly int[] UsualPorts = [2375, 2376, 2377, 2378, 4789];

    private ContainerSpec Spec => service.Spec.TaskTemplate.ContainerSpec ?? new();

    /// <summary>Whether the hosts' own programs may use the port.</summary>
    internal static bool IsHostPort(int number) => number < FirstFreePort || UsualPorts.Contains(number);

    /// <summary>The problems of the whole spec, as release 0.11.0 finds them.</summary>
    internal IEnumerable<Problem> CheckInApply() => [.. CheckAccess(), .. CheckImage(), .. CheckNames(), .. CheckInterface(null, after)];

    /// <summary>The digest of a tag counts too, because the deployer may run the registry that has named it.</summary>
    internal IEnumerable<Problem> CheckImage() => At(
        $"{Container}.Image", [ImagePolicy.RefuseUse(scope, scope.IsInApply ? Spec.Image : ImageNames.For(service.Spec.TaskTemplate))]);

    internal IEnumerable<Problem> CheckNames() =>
    [
        .. At($"{Container}.Labels", Spec.Labels.Select(RefuseLabel)),
        .. At(Networks, service.Spec.TaskTemplate.Networks.SelectMany(RefuseNames)),
    ];

    /// <summary>The problems of the ports, dependencies, priority and routes that the other version of the service lacks.</summary>
    internal IEnumerable<Problem> CheckInterface(Service? other, ClusterState otherState)
    {
        var ports = (service.Spec.EndpointSpec?.Ports ?? []).Where(port => other?.Spec.EndpointSpec?.Ports.Contains(port) != true);
        var needs = (service.Spec.Orch?.DependsOn ?? []).Where(need => other?.Spec.Orch?.DependsOn.Contains(need) != true);
        return
        [
            .. At("EndpointSpec.Ports", ports.Select(RefusePort)), .. At("Orch.DependsOn", needs.Select(RefuseDependency)),
            .. CheckMetric(other), .. At("Orch.Priority", [RefusePriority(other)]),
            .. RoutePolicy.Check(scope, after, service, new(other?.Spec, otherState.RouteIndex.Read(other))),
        ];
    }

    /// <summary>The problems of everything that a program in the container can use, and of the nodes on which it may run.</summary>
    internal IEnumerable<Problem> CheckAccess() =>
    [
        .. CheckContainer(),
        .. At("TaskTemplate.Placement.Constraints", UserConstraints.ListMissing(scope.User, service.Spec.TaskTemplate).Select(missing =>
            $"the tasks of user {scope.User.Name} need the constraint {missing}, which its next "
            + (scope.IsInApply ? "deploy adds" : "change of the service adds"))),
    ];

    internal IEnumerable<Problem> CheckContainer() =>
    [
        .. SpecPropertyPolicy.Check(scope.User, service.Spec),
        .. HostAccessPolicy.Check(scope.User, service.Spec.TaskTemplate),
        .. At($"{Container}.Mounts", Spec.Mounts.SelectMany(mount => MountPolicy.Refuse(scope, after, service.Spec, mount))),
        .. At($"{Container}.Secrets", Spec.Secrets.Select(used => RefuseUse(scope, after.FindPayload(used.SecretId)))),
        .. At($"{Container}.Configs", Spec.Configs.Select(used => RefuseUse(scope, after.FindPayload(used.ConfigId)))),
        .. At(Networks, service.Spec.TaskTemplate.Networks.Select(RefuseNetwork)),
        .. At($"{Container}.Orch.NetworkOf", RefuseJoinedNetworks()),
    ];

    /// <summary>
    /// The problems of all that a program in a container of the template can use. The settings of volumes are not part of that: the node
    /// makes backups outside of the container, with secrets that it does not mount. To change them still needs a grant.
    /// </summary>
    internal static IEnumerable<Problem> CheckEntry(DeployerScope scope, Service service, TaskSpec template) => new ServicePolicy(
        scope, scope.State, service with { Spec = service.Spec with { TaskTemplate = VolumeMounts.WithoutSettings(template) } })
        .CheckAccess();

    internal static bool MayEnter(DeployerScope scope, Service service) =>
        scope.User.Owns(service.Spec.Labels) && !CheckEntry(scope, service, service.Spec.TaskTemplate).Any();

    /// <param name="payload">Null: it does not exist, which Apply refuses by itself.</param>
    internal static string? RefuseUse(DeployerScope scope, StoredPayload? payload)
    {
        if (payload is null)
            return null;
        var (name, kind) = (payload.Content.Name, payload is Secret ? UserGrants.Secret : UserGrants.Config);
        if (!scope.User.Owns(payload.Content.Labels))
            return UserGrants.Refuse(scope.User, $"{payload.Noun} {name} is not part of the user's stacks, and", $"{kind}:{name}");
        return scope.OpensBackups(payload) && !UserGrants.Allow(scope.User, UserGrants.Backups)
            ? UserGrants.Refuse(scope.User, $"secret {name} opens the backups of a volume, and", $"{kind}:{name}")
            : null;
    }

    internal static IEnumerable<Problem> At(string where, IEnumerable<string?> refusals) =>
        refusals.OfType<string>().Select(refusal => new Problem(where, refusal));

    /// <summary>Monitoring tools and <c>ps</c> take these labels for the truth.</summary>
    private string? RefuseLabel(KeyValuePair<string, string> label) =>
        label.Key.StartsWith("com.docker.swarm.", StringComparison.Ordinal)
        || (label.Key == StackSpec.NamespaceLabel && !scope.User.HasStack(label.Value))
            ? $"the label {label.Key} would make the container look like one of another stack"
            : null;

    private Network? Find(NetworkAttachmentConfig attachment) =>
        after.Networks.GetValueOrDefault(new(attachment.Target)) ?? PredefinedNetworks.Find(attachment.Target);

    private string? RefuseNetwork(NetworkAttachmentConfig attachment) =>
        Find(attachment) is { } network && (scope.User.Owns(network.Labels) || attachment.Target == "none")
            ? null
            : UserGrants.Refuse(
                scope.User, $"network {Find(attachment)?.Name ?? attachment.Target} is not part of the user's stacks, and",
                $"{UserGrants.Network}:{Find(attachment)?.Name ?? attachment.Target}");

    /// <summary>An alias on a shared network would get the connections that other stacks make to that name on any network.</summary>
    private IEnumerable<string?> RefuseNames(NetworkAttachmentConfig attachment)
    {
        if (Find(attachment) is not { } network || RefuseNetwork(attachment) is not null)
            yield break;
        var isGranted = !scope.User.Owns(network.Labels);
        if (isGranted && attachment.DriverOpts.Count > 0)
            yield return $"only an admin can set addresses or options on the shared network {network.Name}";
        var taken = (
            from other in scope.State.Services.Values
            where !scope.User.Owns(other.Spec.Labels) && other.Spec.TaskTemplate.Networks.Any(n => n.Target == attachment.Target)
            let stack = other.Spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel, "")
            from peer in scope.State.ServiceIndex.InStack(stack).Append(other)
            from name in peer.Spec.TaskTemplate.Networks.SelectMany(n => n.Aliases).Append(peer.Spec.Name)
            select name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var own = service.Spec.Labels.GetValueOrDefault(StackSpec.NamespaceLabel);

        // The cluster's DNS also resolves the host names of tasks.
        string[] names = Spec.Hostname is { Length: > 0 } hostname ? [.. attachment.Aliases, hostname] : [.. attachment.Aliases];
        foreach (var written in names)
        {
            var alias = NameTemplates.Expand(written, service.Spec.Name);
            var isOwn = scope.OwnsName(alias) || ($"{own}_{alias}" == service.Spec.Name && scope.StackOf(alias) is null);
            if (taken.Contains(alias) || (isGranted && (!isOwn || alias.AsSpan().ContainsAny('.', '{'))))
            {
                yield return UserGrants.Refuse(
                    scope.User, $"the name {written} on the shared network {network.Name}, which another stack may use,",
                    $"{UserGrants.Alias}:{written}");
            }
        }
    }

    private string? RefusePort(PortConfig port)
    {
        var number = port.PublishedPort;
        var isTaken = IsHostPort(number) || OwnPorts.Reserved(after).Any(IsSame)
            || after.ServiceIndex.References.Publishing(number).Any(id => !scope.User.Owns(after.Services[id].Spec.Labels));
        var text = number.ToString(CultureInfo.InvariantCulture);

        // A rule for any other address would take the connections that a host or its containers make to it.
        if (port.HostIp is not (null or "" or "0.0.0.0" or "127.0.0.1" or "::1")
            && after.Nodes.Values.All(node => node.Status.Addr != port.HostIp))
            return UserGrants.Refuse(scope.User, $"a port on {port.HostIp}, which is no node's address,", $"{UserGrants.Port}:{text}");
        return number != 0 && isTaken
            ? UserGrants.Refuse(scope.User, $"port {text}, which the hosts or other stacks may use,", $"{UserGrants.Port}:{text}")
            : null;

        bool IsSame(OwnPort own) => own.Number == number && (own.IsKnownToApply || (!scope.IsInApply && own.Protocol == port.Protocol));
    }

    /// <summary>The container gets the networks of the other service. A node looks for that service only in the task's stack.</summary>
    private IEnumerable<string?> RefuseJoinedNetworks() => Spec.Orch?.NetworkOf is { } name && after.ServiceIndex.Named(name) is { } other
        ? other.Spec.TaskTemplate.Networks.Select(RefuseNetwork)
        : [];

    /// <summary>The command is an exec in the other service, which may have rights from an admin. The leader stays in the stack.</summary>
    private IEnumerable<Problem> CheckMetric(Service? other)
    {
        if (AutoscaleOptions.Effective(service.Spec)?.Metric is not { Service: { } key } metric
            || metric == (other is null ? null : AutoscaleOptions.Effective(other.Spec)?.Metric)
            || after.ServiceIndex.FindPeer(service.Spec, key) is not { } source)
            return [];
        var entered = source with { Spec = source.Spec with { TaskTemplate = VolumeMounts.WithoutSettings(source.Spec.TaskTemplate) } };
        return At(
            AutoscaleOptions.Table.Locate(service.Spec, nameof(AutoscaleConfig.Metric)),
            new ServicePolicy(scope, after, entered).CheckAccess()
                .Select(found => $"to run a command in {source.Spec.Name}, {found.Message}"));
    }

    private string? RefusePriority(Service? other) =>
        service.Spec.Orch is { Priority: ServicePriority.High } && other?.Spec.Orch is not { Priority: ServicePriority.High }
            ? UserGrants.Refuse(scope.User, "a high priority, which preempts other stacks' tasks,", UserGrants.HighPriority)
            : null;

    private string? RefuseDependency(ServiceDependency needed) =>
        (after.ServiceIndex.Named(needed.Service) is { } other ? scope.User.Owns(other.Spec.Labels) : scope.OwnsName(needed.Service))
            ? null
            : scope.Foreign($"service {needed.Service}").Message;
}
