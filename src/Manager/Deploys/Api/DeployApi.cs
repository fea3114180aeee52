using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.History;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Scheduling;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary>
/// <c>GET /orch/stacks/{name}/deploys</c> and <c>GET /orch/operations</c>: how changes have ended, and what is under way.
/// </summary>
internal sealed class DeployApi(ClusterAccess access)
{
    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/orch/stacks/{name}/deploys", Permission.ReadStack, request =>
            request.ReplyAsync(List(access.State, StackApi.Name(request), request.IsRedacted)));
        router.Map("GET", "/orch/operations", Permission.ReadStack, request => request.ReplyAsync(ListOperations(request)));
    }

    /// <summary>Newest first. A stack without a deploy has an empty list.</summary>
    internal static IReadOnlyList<DeployStatus> List(ClusterState state, string stack, bool isRedacted)
    {
        if (state.Deploys.GetValueOrDefault(stack) is not { } deploy)
            return [];
        if (deploy.Status.Step.State == DeployState.Updating && deploy.PhaseIn(state) == DeployPhase.Recoverable)
            deploy = deploy.WithStep(deploy.Status.Step with { Services = WithVersions(state, deploy) });
        if (deploy.Status is { State: DeployState.Failed, Step.IsEarly: true, Steps: var steps })
        {
            var update = steps[^1] with { Services = ListOffPreviousVersion(state, deploy) };
            deploy = deploy with { Status = deploy.Status with { Steps = [.. steps.SkipLast(1), update] } };
        }

        return [.. deploy.Earlier.Prepend(deploy.Status).Select(status => isRedacted ? Redact(status) : status)];
    }

    /// <summary>A deployer gets those of its stacks and of the nodes.</summary>
    private IReadOnlyList<ClusterOperation> ListOperations(ApiRequest request) =>
    [
        .. access.Manager.Problems.ListOperations().Where(operation => request.Deployer is not { } deployer
            || operation.Kind is OperationKind.Shutdown or OperationKind.Upgrade || deployer.Sees(operation.Stack)),
    ];

    private static List<DeployedService> WithVersions(ClusterState state, StoredDeploy deploy)
    {
        var deployed = StackHistory.Read(state, deploy.Name).ItemsAt(deploy.NewestVersion);
        var previous = deploy.Before.ToDictionary(item => item.Key, StringComparer.Ordinal);
        return [.. deploy.Status.Step.Services.Select(member => member with { Running = Count(member) })];

        RunningVersions? Count(DeployedService member)
        {
            var key = StackItem.KeyOf(StackItem.ServiceKind, member.Name);
            if (state.Services.GetValueOrDefault(member.Id) is not { } service
                || deployed.GetValueOrDefault(key)?.Service?.Spec is not { } spec)
                return null;
            return CountVersions(state, service, spec, previous.GetValueOrDefault(key)?.Service?.Spec);
        }
    }

    /// <summary>The services that have another spec than in the previous version, or that should serve and do not.</summary>
    private static List<DeployedService> ListOffPreviousVersion(ClusterState state, StoredDeploy deploy) =>
    [
        .. from item in deploy.Before
           let service = item.Service is null ? null : state.ServiceIndex.Named(item.Name)
           where service is { Spec.Mode.IsJob: false } && !Migrations.Includes(state, service)
           let counts = state.Tasks.IndexFor(service.Id).Counts
           let hasNewSpec = !SpecEquivalence.HasSameTasks(item.Service!.Spec, service.Spec)
           let isDown = counts is { Serving: 0, Complete: 0 } && ReplicaCount.WhenStarted(service) > 0
           where hasNewSpec || isDown
           let running = CountVersions(state, service, service.Spec, item.Service!.Spec) with { HasNewSpec = hasNewSpec }
           select new DeployedService(item.Name, service.Id) { Running = running },
    ];

    private static RunningVersions CountVersions(ClusterState state, Service service, ServiceSpec spec, ServiceSpec? old)
    {
        var versions = new RunningVersions(0, 0, 0, SpecEquivalence.HasSameTasks(spec, service.Spec)) { IsJob = service.Spec.Mode.IsJob };
        foreach (var counts in state.Tasks.IndexFor(service.Id).Templates.Where(counts => counts.Tasks.Serving > 0))
        {
            var (running, tasks) = (spec with { TaskTemplate = counts.Template }, counts.Tasks.Serving);
            if (SpecEquivalence.HasSameTasks(spec, running))
                versions = versions with { New = versions.New + tasks };
            else if (old is not null && SpecEquivalence.HasSameTasks(old, running))
                versions = versions with { Previous = versions.Previous + tasks };
            else
                versions = versions with { Other = versions.Other + tasks };
        }

        return versions;
    }

    private static DeployStatus Redact(DeployStatus status) => status with
    {
        Steps =
        [
            .. status.Steps.Select(step => step.Failure is { IsConfidential: true } failure
                ? step with { Failure = failure with { Message = Confidential.Hidden } }
                : step),
        ],
    };
}
