using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.History;
using Orchestrator.Manager.State.Tables;
using Orchestrator.Shared.Changes;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Deploys.Changes;

/// <summary>Makes the <see cref="ChangePlan"/> of a command from the states before and after its dry run.</summary>
/// <param name="applied">The dry run, which was not refused.</param>
internal sealed class DifferencePlan(ClusterState before, Applied applied, Command command)
{
    private ClusterState After => applied.State;

    private EndedServicePlan Ended => field ??= new(before, After, command);

    private StackInputs? Stated => (command as DeployStack)?.Spec.Inputs;

    internal ChangePlan Build()
    {
        var services = After.Services.ChangesSince(before.Services).Select(Describe).OfType<PlannedChange>()
            .OrderBy(change => change.Name, StringComparer.Ordinal).ToList();
        var others = (applied.Outcome.Stack?.Changes ?? [])
            .Where(change => change is { Kind: not StackItem.ServiceKind, Action: not StackAction.Unchanged });
        var losses = new LossPlan(before, After, command);
        List<PlannedChange> changes =
            [.. ListStack(), .. ListVariables(), .. others.Select(Describe), .. WithEnded([.. services, .. ListRestarted(services)])];

        // If nothing changes, the settings of a dropped file have moved to another file.
        var dropped = changes.Exists(change => change.Action != StackAction.Unchanged) ? InputRecordPlan.ListDropped(before, command) : [];
        return new()
        {
            Changes = changes,
            Losses = [.. losses.List().Concat(dropped).Select(loss => loss.Rendered())],
            Orphans = [.. ListOrphans(After, command).Select(service => service.Spec.Name)],
            Notices =
            [
                .. losses.ListNotices(), .. ListKeptNetworks(), .. StackNotices.List(before, After, command), .. Ended.ListNotices(),
            ],
        };
    }

    /// <summary>The services of a deploy's stack that its file lacks.</summary>
    internal static IEnumerable<Service> ListOrphans(ClusterState after, Command command) => command is DeployStack deploy
        ? after.ServiceIndex.InStack(deploy.Name).Where(service => !service.IsPruned)
            .ExceptBy(deploy.Spec.Services.Select(spec => spec.Name).Concat(deploy.Skipped), service => service.Spec.Name)
        : [];

    /// <param name="old">Null for a new service.</param>
    /// <param name="stated">The inputs of a request, which the state does not have yet.</param>
    internal static PlannedChange Describe(ServiceSpec? old, ServiceSpec spec, ClusterState state, StackInputs? stated = null)
    {
        var diff = new ServiceDiff(id => state.Networks.GetValueOrDefault(new(id))?.Name);
        if (old is null)
        {
            var image = ChangedSetting.Create(ChangedSetting.ImageKey, null, ServiceDiff.ImageOf(spec));
            return new(StackItem.ServiceKind, spec.Name, StackAction.Created)
            {
                Settings = HiddenValuePlan.Hide([image], [spec], state, stated, Compare),
            };
        }

        return new(StackItem.ServiceKind, spec.Name, StackAction.Updated)
        {
            Settings = HiddenValuePlan.Hide(Compare(old, spec), [old, spec], state, stated, Compare),
            ReplacesTasks = !spec.Mode.IsJob && !(SpecEquivalence.HasSameTasks(old, spec) && HasSameTaskPorts(old, spec)),
        };

        IReadOnlyList<ChangedSetting> Compare(ServiceSpec first, ServiceSpec second) => diff.Between(Normalize(first), Normalize(second));
    }

    /// <summary>Clients write the same settings in different ways, but the image keeps the name that its user knows.</summary>
    private static ServiceSpec Normalize(ServiceSpec spec)
    {
        var plain = SpecEquivalence.Plain(spec);
        var container = (plain.TaskTemplate.ContainerSpec ?? new()) with { Image = ServiceDiff.ImageOf(spec) };
        return plain with { TaskTemplate = plain.TaskTemplate with { ContainerSpec = container } };
    }

    private static bool HasSameTaskPorts(ServiceSpec old, ServiceSpec spec) =>
        TaskSteps.HostPorts(old).ToHashSet().SetEquals(TaskSteps.HostPorts(spec));

    private PlannedChange? Describe(EntryChange<ServiceId, Service> change) => (change.Before, change.After) switch
    {
        ({ PendingDelete: false } old, { PendingDelete: true }) => new(StackItem.ServiceKind, old.Spec.Name, StackAction.Removed),
        (null, { } service) => Describe(null, service.Spec, After, Stated),
        ({ } old, { } service) when !ReferenceEquals(old.Spec, service.Spec) && !SpecEquivalence.IsSame(old.Spec, service.Spec) =>
            Describe(old.Spec, service.Spec, After, Stated),
        _ => null,
    };

    private PlannedChange Describe(StackChange change)
    {
        StoredPayload? old = change.Kind == "secret" ? before.SecretNamed(change.Name) : before.ConfigNamed(change.Name);
        if (change.Action != StackAction.Updated || old is null || After.FindPayload(change.Id) is not { } payload)
            return new(change.Kind, change.Name, change.Action);
        List<ChangedSetting> settings = [.. ServiceDiff.Between("labels", old.Content.Labels, payload.Content.Labels)];
        if (old.Content.Templating?.Name != payload.Content.Templating?.Name)
            settings.Add(ChangedSetting.Create("template_driver", old.Content.Templating?.Name, payload.Content.Templating?.Name));
        if (PayloadSteps.OtherData(old.Content, payload.Content))
            settings.Add(ChangedSetting.Create("data", StackAction.Updated));
        return new(change.Kind, change.Name, change.Action) { Settings = settings };
    }

    private IEnumerable<PlannedChange> ListStack()
    {
        if (command is not DeployStack deploy)
            return [];
        var last = before.Deploys.GetValueOrDefault(deploy.Name);
        var settings = ServiceDiff.Between(
            ComposeNames.Extension, Settings(last?.OnFailure ?? default, last?.IsProtected),
            Settings(DeployRequestSteps.OnFailure(last, deploy), deploy.Spec.IsProtected));
        return settings.Count > 0 && StackNames.HasServices(before, deploy.Name)
            ? [new("stack", deploy.Name, StackAction.Updated) { Settings = settings }]
            : [];

        static Dictionary<string, string> Settings(DeployFailureAction action, bool? isProtected) =>
            new(StringComparer.Ordinal) { ["on_failure"] = action.ToWireName(), ["protected"] = isProtected == true ? "true" : "false" };
    }

    private IEnumerable<PlannedChange> ListVariables()
    {
        if (command is not DeployStack { Spec.Variables: { } variables } deploy)
            return [];
        var stored = EnvironmentList.ByName(before.StackEnvs.GetValueOrDefault(deploy.Name)?.Env ?? []);
        return from variable in EnvironmentList.ByName(variables)
               where stored.GetValueOrDefault(variable.Key) != variable.Value
               let action = stored.ContainsKey(variable.Key) ? StackAction.Updated : StackAction.Created
               select new PlannedChange("variable", variable.Key, action);
    }

    /// <summary>The services that restart with a dependency, and have no change of their own.</summary>
    private IEnumerable<PlannedChange> ListRestarted(List<PlannedChange> services) => (
        from change in services
        where change.ReplacesTasks
        from dependent in After.ServiceIndex.DependentsOf(change.Name)
        where dependent.Spec.Orch!.DependsOn.Any(need => need.Restart && need.Service == change.Name)
        select dependent.Spec.Name)
        .Except(services.Select(change => change.Name), StringComparer.Ordinal)
        .Select(name => new PlannedChange(StackItem.ServiceKind, name, StackAction.Unchanged) { ReplacesTasks = true });

    /// <summary>A dry run changes no task.</summary>
    private IEnumerable<PlannedChange> WithEnded(List<PlannedChange> services)
    {
        var ended = Ended.StartedAgain;
        var unchanged = ended.Select(name => new PlannedChange(StackItem.ServiceKind, name, StackAction.Unchanged));
        return services.UnionBy(unchanged, change => change.Name, StringComparer.Ordinal)
            .Select(change => ended.Contains(change.Name) ? change with { ReplacesTasks = true, StartsAgain = true } : change);
    }

    /// <summary>Other differences of a network are refused.</summary>
    private IEnumerable<string> ListKeptNetworks() =>
        from wanted in (command as DeployStack)?.Spec.Networks ?? []
        let network = before.NetworkNamed(wanted.Name)
        where network is not null && network.Id == After.NetworkNamed(wanted.Name)?.Id
        let isShared = StackNames.FromLabels(network.Labels) != StackNames.FromLabels(wanted.Labels)
        let keys = ServiceDiff.Between("labels", network.Labels, wanted.Labels)
            .Where(label => !isShared && label.Key != $"labels.{Dialect.Label}")
            .Concat(ServiceDiff.Between("driver_opts", network.Options, wanted.Options).Where(option => option.After is not null))
            .Select(setting => setting.Key).Concat(HasAddresses(network, wanted) ? [] : ["ipam"]).ToList()
        where keys.Count > 0
        select $"network {wanted.Name} keeps its {string.Join(", ", keys)}: networks can't be changed, remove it first";

    private static bool HasAddresses(Network network, NetworkCreateRequest wanted) => (wanted.Ipam?.Config ?? []).All(asked =>
        network.Ipam.Config.FirstOrDefault(config => config.Subnet == asked.Subnet) is not { } stored
        || ((asked.Gateway ?? stored.Gateway) == stored.Gateway && (asked.IpRange ?? "") == (stored.IpRange ?? "")
            && ServiceDiff.Between("", stored.AuxiliaryAddresses, asked.AuxiliaryAddresses).Count == 0));
}
