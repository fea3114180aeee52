using Orchestrator.Manager.Access.State;
using Orchestrator.Manager.Backups.State;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Oidc.State;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Networking;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Shared.Networking;
using Orchestrator.Shared.Previews;
using Orchestrator.Shared.Validation;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Manager.State.Proposals;

/// <summary>
/// Refuses specs that are wrong whatever the state, before they reach the log. These checks are not in Apply, because its rules may never
/// change for entries that are already written. A refusal also lists the problems that Apply would find, so that the user sees all of them
/// at once.
/// </summary>
internal static class Preflight
{
    internal static Refusal? Check(ClusterState state, Command command) =>
        ReleaseAdmission.Check(state, command) ?? PreviewAdmission.CheckLifetime(state, command) ?? CheckSpecs(state, command);

    private static Refusal? CheckSpecs(ClusterState state, Command command)
    {
        var problems = command switch
        {
            InitSwarm init => SwarmValidation.Check(init.Swarm),
            UpdateSwarm update => SwarmValidation.CheckSpec(update.Spec),
            CreateService create =>
                [.. SingleService(state, create.Spec, null), .. FixedAddressAdmission.Check(state, create, create.Id, create.Spec)],
            UpdateService { Rollback: false } update =>
            [
                .. SingleService(state, Kept(state, update), state.Services.GetValueOrDefault(update.Id)),
                .. FixedAddressAdmission.Check(state, update, update.Id, update.Spec),
            ],
            ChangeStackEnv env => [.. env.Change.Check(env.Stack)],
            PutWatch put => [.. ClusterCapabilities.ConfirmedChanges.Check(state.Nodes.Values), .. PayloadValidation.Check(put.Spec)],
            CreateSecret create => PayloadValidation.Check(create.Spec),
            CreateConfig create => PayloadValidation.Check(create.Spec),
            CreateNetwork create => Network(state, create.Spec),
            CreateClusterVolume create => ClusterVolumeValidation.Check(create.Request),
            DeployStack deploy => Stack(state, deploy),
            ReplacePayload replace => PayloadValidation.Check(replace.ToPayload().Content),
            SetRegistry { Spec: { } spec } => RegistryValidation.Check(spec),
            CreateRegistryToken create => RegistryValidation.Check(create.Token),
            _ => [],
        };
        problems =
        [
            .. problems, .. BackupAdmission.Check(state, command), .. AccessAdmission.Check(state, command),
            .. OidcAdmission.Check(state, command),
        ];
        if (WireGuardChecks.Check(state, command) is { Count: > 0 } unencrypted)
            problems = [.. problems, .. unencrypted];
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

    /// <summary>The new spec with the settings that the service keeps when an update leaves them out.</summary>
    private static ServiceSpec Kept(ClusterState state, UpdateService update) =>
        state.Services.TryGetValue(update.Id, out var service) ? ServiceSteps.KeepOwn(update.Spec, service.Spec) : update.Spec;

    private static List<Problem> Network(ClusterState state, NetworkCreateRequest spec) =>
        [.. NetworkValidation.Check(spec), .. HostRanges.Refuse(state, spec)];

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
        if (ComposeNetworks.IsReplaced(deploy, existing, wanted))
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
        .. ServiceSpecValidation.Check(spec), .. SpecLimit.Check(spec, stored?.Spec), .. volumes.Check(spec, stored?.Spec),
        .. ScheduleValidation.CheckHostHasZones(spec), .. MeshAddress.CheckIngress(state, spec), .. TcpRouteAdmission.Check(state, spec),
        .. spec.Orch is { Priority: not ServicePriority.Normal }
            ? ClusterCapabilities.Preemption.Check(state.Nodes.Values, "Orch.Priority")
            : [],
    ];

    private static List<Problem> Variables(ClusterState state, string stack, IReadOnlyList<string>? set) => set is [_, ..]
        ? [.. ClusterCapabilities.ConfirmedChanges.Check(state.Nodes.Values, "Variables"), .. new StackEnvChange { Set = set }.Check(stack)]
        : [];

    private static List<Problem> Stack(ClusterState state, DeployStack deploy)
    {
        var problems = Variables(state, deploy.Name, deploy.Spec.Variables);
        if (deploy.Spec.Commit is { } commit && !GitCommit.IsValidId(commit.Id))
            problems.Add(new("Commit.Id", $"expected {GitCommit.Syntax}"));
        if (deploy.Spec.ExpireAfter < PreviewRules.MinExpireAfter || deploy.Spec.ExpireAfter > PreviewRules.MaxExpireAfter)
            problems.Add(new("", $"a preview's lifetime must be from 1 second to {PreviewRules.MaxExpireAfter.Days} days"));
        foreach (var network in deploy.Spec.Networks)
        {
            problems.AddRange(Network(state, network).Select(p => p with { Where = $"networks.{network.Name}.{p.Where}" }));
            problems.AddRange(ChangedNetwork(state, deploy, network).Select(message => new Problem($"networks.{network.Name}", message)));
        }

        foreach (var payload in deploy.Spec.Secrets.Concat<PayloadSpec>(deploy.Spec.Configs))
        {
            var where = $"{(payload is SecretSpec ? "secrets" : "configs")}.{payload.Name}";
            problems.AddRange(PayloadValidation.Check(payload, dataNeeded: false).Select(p => p with { Where = $"{where}.{p.Where}" }));
        }

        var volumes = new VolumeSettingChecks(state, deploy.Spec, deploy.Name);
        foreach (var volume in deploy.Spec.ClusterVolumes)
        {
            problems.AddRange(ClusterVolumeValidation.Check(volume)
                .Select(p => p with { Where = $"volumes.{volume.Name}.{p.Where}".TrimEnd('.') }));
        }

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
