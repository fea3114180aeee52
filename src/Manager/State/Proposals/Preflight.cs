using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Shared.Model.Previews;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Model.Validation;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Model.Volumes.Csi;

namespace Orchestrator.Manager.State.Proposals;

/// <summary>
/// Refuses specs that are wrong whatever the state, before they reach the log. These checks are not in Apply, because its rules may never
/// change for entries that are already written. A refusal also lists the problems that Apply would find, so that the user sees all of them
/// at once.
/// </summary>
internal static class Preflight
{
    internal static Refusal? Check(ClusterState state, Command command) =>
        PreviewAdmission.CheckLifetime(state, command) ?? CheckSpecs(state, command);

    private static Refusal? CheckSpecs(ClusterState state, Command command)
    {
        var problems = command switch
        {
            InitSwarm init => SwarmValidation.Check(init.Swarm),
            UpdateSwarm update =>
            [
                .. SwarmValidation.CheckSpec(update.Spec), .. VolumeData(state, update.Spec), .. Rebalance(state, update.Spec),
                .. ProxySettingChecks.CheckCapabilities(state, update.Spec), .. Receivers(state, update.Spec),
                .. update.Spec.Orchestration.ChecksImages == true
                    ? ClusterCapabilities.ImageChecks.Check(state.NodeIndex.Outdated.Values)
                    : [],
            ],
            CreateService create =>
                [.. SingleService(state, create.Spec, null), .. FixedAddressAdmission.Check(state, create, create.Id, create.Spec)],
            UpdateService { Rollback: false } update =>
            [
                .. SingleService(state, Kept(state, update), state.Services.GetValueOrDefault(update.Id)),
                .. FixedAddressAdmission.Check(state, update, update.Id, update.Spec),
            ],
            JoinNode { Node.Spec.Role: NodeRole.Manager } join => NewManager(state, join.Node),
            UpdateNode { Spec.Role: NodeRole.Manager } update when state.Nodes.TryGetValue(update.Id, out var node) =>
                ClusterCapability.CountsAsManager(node) ? [] : NewManager(state, node),
            ForgetVolume => ClusterCapabilities.VolumeInventory.Check(state.NodeIndex.Outdated.Values),
            MarkProblems => ClusterCapabilities.ProblemCodes.Check(state.NodeIndex.Outdated.Values),
            CancelRun => ClusterCapabilities.JobControl.Check(state.NodeIndex.Outdated.Values),
            ControlUpdate control when state.Services.GetValueOrDefault(control.Id) is { Spec.Mode.IsJob: true } =>
                ClusterCapabilities.JobControl.Check(state.NodeIndex.Outdated.Values),
            ControlUpdate => ClusterCapabilities.ResumableUpdates.Check(state.NodeIndex.Outdated.Values),
            BeginRebalance or CancelRebalance => ClusterCapabilities.Rebalancing.Check(state.NodeIndex.Outdated.Values),
            PromoteVolume => ClusterCapabilities.BoundedFailover.Check(state.NodeIndex.Outdated.Values),
            VolumeCommand => ClusterCapabilities.OwnedVolumes.Check(state.NodeIndex.Outdated.Values),
            RunJob => ClusterCapabilities.Schedules.Check(state.NodeIndex.Outdated.Values),
            PermitOneOff => ClusterCapabilities.OneOffCommands.Check(state.NodeIndex.Outdated.Values),
            ChangeStackEnv env =>
                [.. ClusterCapabilities.StackVariables.Check(state.NodeIndex.Outdated.Values), .. env.Change.Check(env.Stack)],
            SetStackStopped => ClusterCapabilities.StoppedStacks.Check(state.NodeIndex.Outdated.Values),
            SetMaintenance => ClusterCapabilities.Maintenance.Check(state.NodeIndex.Outdated.Values),
            SetPrivateCa => ClusterCapabilities.SiteCertificates.Check(state.NodeIndex.Outdated.Values),
            CreateUser { Spec.Quota.DiskBytes: not null } or UpdateUser { Spec.Quota.DiskBytes: not null } =>
                ClusterCapabilities.DiskQuotas.Check(state.NodeIndex.Outdated.Values, "Quota"),
            CreateUser { Spec.Quota: not null } or UpdateUser { Spec.Quota: not null } or SetQuotaLease =>
                ClusterCapabilities.Quotas.Check(state.NodeIndex.Outdated.Values, "Quota"),
            CreateUser { Spec.HasPatterns: true } or UpdateUser { Spec.HasPatterns: true } =>
                ClusterCapabilities.StackPatterns.Check(state.NodeIndex.Outdated.Values, "Stacks"),
            CreateUser { Spec.Constraints: not null } or UpdateUser { Spec.Constraints: not null } =>
                ClusterCapabilities.UserConstraints.Check(state.NodeIndex.Outdated.Values, "Constraints"),
            RecordCalls => ClusterCapabilities.CallAudit.Check(state.NodeIndex.Outdated.Values),
            LogOutUser => ClusterCapabilities.SharedLogouts.Check(state.NodeIndex.Outdated.Values),
            UserCommand => ClusterCapabilities.Users.Check(state.NodeIndex.Outdated.Values),
            CreateSecret create => PayloadValidation.Check(create.Spec),
            RemoveStack => ClusterCapabilities.StackRemoval.Check(state.NodeIndex.Outdated.Values),
            CreateConfig create => Config(state, create.Spec),
            CreateNetwork create => Network(state, create.Spec),
            CreateClusterVolume create => ClusterVolume(state, create.Request),
            DeployStack deploy => Stack(state, deploy),
            RestoreService or RestoreStack => ClusterCapabilities.History.Check(state.NodeIndex.Outdated.Values),
            ReplacePayload replace =>
            [
                .. ClusterCapabilities.PayloadVersions.Check(state.NodeIndex.Outdated.Values),
                .. PayloadValidation.Check(replace.ToPayload().Content),
            ],
            SetRegistry { Spec: { } spec } => Registry(state,
            [
                .. RegistryValidation.Check(spec), .. NeedsRoutes(state, spec.Route, "Route"),
                .. spec.Strict is null || spec.Strict == state.Registry?.Spec?.Strict ? []
                    : ClusterCapabilities.StrictRegistry.Check(state.NodeIndex.Outdated.Values, "Strict"),
            ]),
            CreateRegistryToken create => Registry(state, RegistryValidation.Check(create.Token)),
            SetRegistry or RemoveRegistryToken or PutManifest or RemoveManifest => Registry(state, []),
            _ => [],
        };
        problems = [.. problems, .. BackupAdmission.Check(state, command)];
        if (WireGuardChecks.Check(state, command) is { Count: > 0 } unencrypted)
            problems = [.. problems, .. unencrypted];
        if (command is { UserId: not null } and not UserCommand)
            problems = [.. ClusterCapabilities.Users.Check(state.NodeIndex.Outdated.Values), .. problems];
        if (problems.Count == 0)
        {
            problems =
            [
                .. RouteCertificateChecks.Check(state, command), .. ProxySettingChecks.CheckSecrets(state, command),
                .. OwnPortChecks.Check(state, command), .. PreviewAdmission.Check(state, command),
            ];
        }

        if (problems.Count == 0)
            return TaskAdmission.Check(state, command) is { } excess ? new(RefusalKind.Invalid, [excess]) : null;
        problems = [.. PreviewAdmission.Explain(state, command), .. problems];
        var also = CommandApplier.DryRun(state, command).Outcome.Refusal;
        problems = [.. problems, .. (also?.Problems ?? []).Select(UserGrants.WithoutAdvice)];
        return new(also?.Kind == RefusalKind.Denied ? RefusalKind.Denied : RefusalKind.Invalid, problems);
    }

    /// <summary>An older manager would stop its daemon at the first entry whose rules it lacks.</summary>
    private static IReadOnlyList<Problem> NewManager(ClusterState state, Node node) =>
        node.Description is { } about && Version.TryParse(about.Engine.EngineVersion, out var release)
        && ApplyRules.GetNumber(release) < ApplyRules.InForce(state)
            ? [new("", $"{about.Hostname} runs orch {release}, which cannot read the log of this cluster's managers: "
                + "upgrade it before it becomes a manager. It can be a worker as it is")]
            : [];

    private static IReadOnlyList<Problem> Config(ClusterState state, ConfigSpec spec) => BuildWatch.FromConfig(spec) is { IsOfStack: true }
        ? [.. ClusterCapabilities.StackWatches.Check(state.NodeIndex.Outdated.Values), .. PayloadValidation.Check(spec)]
        : PayloadValidation.Check(spec);

    private static IReadOnlyList<Problem> VolumeData(ClusterState state, SwarmSpec spec) =>
        spec.Orchestration.VolumeData is { } wanted && wanted != (state.Swarm?.Spec.Orchestration.VolumeData ?? VolumeDataMode.Local)
            ? ClusterCapabilities.OwnedVolumes.Check(state.NodeIndex.Outdated.Values, "Orchestration.VolumeData")
            : [];

    private static IReadOnlyList<Problem> Rebalance(ClusterState state, SwarmSpec spec) =>
        spec.Orchestration.Rebalance is { } wanted && wanted != (state.Swarm?.Spec.Orchestration.Rebalance ?? RebalanceMode.Off)
            ? ClusterCapabilities.Rebalancing.Check(state.NodeIndex.Outdated.Values, "Orchestration.Rebalance")
            : [];

    private static IReadOnlyList<Problem> Receivers(ClusterState state, SwarmSpec spec) => spec.Notifications switch
    {
        { Receivers: var all } when all.Any(receiver => receiver?.Mail is not null) =>
            ClusterCapabilities.MailAlerts.Check(state.NodeIndex.Outdated.Values),
        { Heartbeat: not null } => ClusterCapabilities.AlertHeartbeat.Check(state.NodeIndex.Outdated.Values, "Notifications.Heartbeat"),
        { Receivers.Count: > 0 } when state.Swarm?.Spec.Notifications is null =>
            ClusterCapabilities.Notifications.Check(state.NodeIndex.Outdated.Values, "Notifications"),
        _ => [],
    };

    private static IReadOnlyList<Problem> NeedsRoutes(ClusterState state, object? setting, string where) =>
        setting is null ? [] : ClusterCapabilities.Routes.Check(state.NodeIndex.Outdated.Values, where);

    /// <summary>The new spec with the settings that the service keeps when an update leaves them out.</summary>
    private static ServiceSpec Kept(ClusterState state, UpdateService update) =>
        state.Services.TryGetValue(update.Id, out var service) ? ServiceSteps.KeepOwn(update.Spec, service.Spec) : update.Spec;

    private static List<Problem> Network(ClusterState state, NetworkCreateRequest spec)
    {
        var config = spec.Ipam?.Config ?? [];
        (ClusterCapability Capability, string Where, bool IsUsed)[] settings =
        [
            (ClusterCapabilities.EncryptedNetworks, $"Options.{NetworkEncryption.Option}", NetworkEncryption.IsOn(spec.Options)),
            (ClusterCapabilities.DirectNetworks, "Driver", DirectNetworks.Contains(spec)),
            (ClusterCapabilities.RoutedNetworks, $"Options.{NetworkSwitch.Routed.Option}", NetworkSwitch.Routed.IsOn(spec.Options)),
            (ClusterCapabilities.Multicast, $"Options.{NetworkSwitch.Multicast.Option}", NetworkSwitch.Multicast.IsOn(spec.Options)),
            (ClusterCapabilities.CustomIngress, "Ingress", spec.Ingress),
            (ClusterCapabilities.Ipv6, "EnableIPv6", spec.EnableIpv6 == true),
            (ClusterCapabilities.CustomIpam, "IPAM.Config", config.Count > 1),
            (ClusterCapabilities.CustomIpam, "IPAM.Config.AuxiliaryAddresses", config.Any(c => c.AuxiliaryAddresses?.Count > 0)),
        ];
        return [.. NetworkValidation.Check(spec), .. HostRanges.Refuse(state, spec),
            .. settings.Where(s => s.IsUsed).SelectMany(s => s.Capability.Check(state.NodeIndex.Outdated.Values, s.Where))];
    }

    private static IReadOnlyList<Problem> ClusterVolume(ClusterState state, VolumeCreateRequest volume) =>
        [.. ClusterCapabilities.ClusterVolumes.Check(state.NodeIndex.Outdated.Values), .. ClusterVolumeValidation.Check(volume)];

    /// <summary>An older manager could not read the entry, and would remember another outcome for it.</summary>
    private static IReadOnlyList<Problem> Registry(ClusterState state, IReadOnlyList<Problem> others) =>
        [.. ClusterCapabilities.Registry.Check(state.NodeIndex.Outdated.Values), .. others];

    private static string? Difference(IReadOnlyDictionary<string, string> existing, IReadOnlyDictionary<string, string> wanted)
    {
        if (NetworkMtu.FromOptions(existing) != NetworkMtu.FromOptions(wanted))
            return "with another MTU";
        return NetworkSwitch.All.FirstOrDefault(one => one.IsOn(existing) != one.IsOn(wanted)) is { } other
            ? $"{(other.IsOn(existing) ? "with" : "without")} {other.Subject}"
            : null;
    }

    private static string? Difference(Network existing, NetworkCreateRequest wanted)
    {
        var (has, wants) = (NetworkFamilies.From(existing), NetworkFamilies.From(wanted));
        if (NetworkFamilies.Both.Where(one => has.Contains(one) != wants.Contains(one)).ToList() is [var family, ..])
            return $"{(has.Contains(family) ? "with" : "without")} {NetworkFamilies.Name(family)}";
        var subnets = existing.Ipam.Config.Select(c => IpSubnet.Parse(c.Subnet));
        return existing.EnableIpv6 && (wanted.Ipam?.Config ?? []).Select(c => IpSubnet.Parse(c.Subnet)).Except(subnets)
            .FirstOrDefault(subnet => subnet is not null) is { } other ? $"without subnet {other}" : null;
    }

    private static IEnumerable<string> ChangedNetwork(ClusterState state, DeployStack deploy, NetworkCreateRequest wanted)
    {
        if (state.NetworkNamed(wanted.Name) is not { } existing)
            return [];
        var mayReplace = ClusterCapabilities.ComposeNetworks.IsAvailable(state.NodeIndex.Outdated.Values);
        if (mayReplace && ComposeNetworks.IsReplaced(deploy, existing, wanted))
            return ComposeNetworks.CheckReplacement(state, deploy, existing, wanted);
        return (Difference(existing.Options, wanted.Options) ?? Difference(existing, wanted)) is { } difference
            ? [$"network {wanted.Name} exists {difference}: networks can't be changed, remove it first"]
            : [];
    }

    private static IReadOnlyList<Problem> SingleService(ClusterState state, ServiceSpec spec, Service? stored) =>
    [
        .. Service(state, spec, stored, new(state, new() { Services = [spec] })),
        .. new PeerAdmission(state, [spec], spec).Check(stored?.Spec),
    ];

    private static IReadOnlyList<Problem> Service(ClusterState state, ServiceSpec spec, Service? stored, VolumeSettingChecks volumes) =>
    [
        .. ServiceSpecValidation.Check(spec), .. ServiceCapabilities.Check(spec, state.NodeIndex.Outdated.Values),
        .. SpecLimit.Check(spec, stored?.Spec), .. volumes.Check(spec, stored?.Spec), .. ScheduleValidation.CheckHostHasZones(spec),
        .. MeshAddress.CheckIngress(state, spec),
    ];

    private static List<Problem> Stack(ClusterState state, DeployStack deploy)
    {
        var problems = new List<Problem>();
        if (deploy.Spec.Commit is { } commit && !GitCommit.IsValidId(commit.Id))
            problems.Add(new("Commit.Id", $"expected {GitCommit.Syntax}"));
        if (deploy.Spec.OnFailure is not null)
            problems.AddRange(ClusterCapabilities.Deploys.Check(state.NodeIndex.Outdated.Values, "OnFailure"));
        if (deploy.Spec.IsProtected is not null)
            problems.AddRange(ClusterCapabilities.ChangePlans.Check(state.NodeIndex.Outdated.Values, "IsProtected"));
        if (deploy.Spec.ExpireAfter < PreviewRules.MinExpireAfter || deploy.Spec.ExpireAfter > PreviewRules.MaxExpireAfter)
            problems.Add(new("", $"a preview's lifetime must be from 1 second to {PreviewRules.MaxExpireAfter.Days} days"));
        if (deploy.Spec.ExpireAfter is not null)
            problems.AddRange(ClusterCapabilities.Previews.Check(state.NodeIndex.Outdated.Values));
        foreach (var network in deploy.Spec.Networks)
        {
            problems.AddRange(Network(state, network).Select(p => p with { Where = $"networks.{network.Name}.{p.Where}" }));
            problems.AddRange(ChangedNetwork(state, deploy, network).Select(message => new Problem($"networks.{network.Name}", message)));
        }

        foreach (var payload in deploy.Spec.Secrets.Concat<PayloadSpec>(deploy.Spec.Configs))
        {
            var where = $"{(payload is SecretSpec ? "secrets" : "configs")}.{payload.Name}";
            problems.AddRange(PayloadValidation.Check(payload, dataNeeded: false).Select(p => p with { Where = $"{where}.{p.Where}" }));
            if (payload.Data is [])
                problems.AddRange(ClusterCapabilities.EmptyPayloads.Check(state.NodeIndex.Outdated.Values, $"{where}.Data"));
        }

        var volumes = new VolumeSettingChecks(state, deploy.Spec, deploy.Name);
        foreach (var volume in deploy.Spec.ClusterVolumes)
            problems.AddRange(ClusterVolume(state, volume).Select(p => p with { Where = $"volumes.{volume.Name}.{p.Where}".TrimEnd('.') }));

        foreach (var service in deploy.Spec.Services)
        {
            var stored = state.ServiceIndex.Named(service.Name);
            problems.AddRange(Service(state, service, stored, volumes)
                .Concat(new PeerAdmission(state, deploy.Spec.Services, service).Check(stored?.Spec))
                .Select(p => p with { Where = $"services.{service.Name}.{p.Where}".TrimEnd('.') }));
        }

        return problems;
    }
}
