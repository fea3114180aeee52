using Orchestrator.Manager.Api;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary><c>/orch/stacks</c>: services, networks, secrets and configs under one name, changed as a whole or not at all.</summary>
internal sealed class StackApi(ClusterAccess access)
{
    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/orch/stacks", Permission.ReadStack, r => r.ReplyAsync(List(r)));
        router.Map("GET", "/orch/stacks/{name}", Permission.ReadStack, r => r.ReplyAsync(Inspect(access.State, Name(r))));
        router.Map("DELETE", "/orch/stacks/{name}", Permission.Deploy, RemoveAsync);
    }

    /// <summary>The stack in the path.</summary>
    /// <exception cref="ApiException">403: the caller is a deployer of other stacks.</exception>
    internal static string Name(ApiRequest request)
    {
        request.Deployer?.DemandStack(request.Argument("name"));
        return request.Argument("name");
    }

    internal static IReadOnlyList<StackSummary> List(ClusterState state)
    {
        var services = ClusterLookup.VisibleServices(state).Select(s => Stack(s.Spec.Labels)).OfType<string>().CountBy(n => n)
            .ToDictionary();
        var networks = state.Networks.Values.Select(n => Stack(n.Labels)).OfType<string>().CountBy(n => n).ToDictionary();
        var secrets = state.Secrets.Values.Select(s => Stack(s.Spec.Labels)).OfType<string>().CountBy(n => n).ToDictionary();
        var configs = state.Configs.Values.Select(c => Stack(c.Spec.Labels)).OfType<string>().CountBy(n => n).ToDictionary();
        return [.. services.Keys.Union(networks.Keys).Union(secrets.Keys).Union(configs.Keys).Union(state.Lifetimes.Keys)
            .Order(StringComparer.Ordinal).Select(name => new StackSummary
        {
            Name = name,
            Services = services.GetValueOrDefault(name),
            Networks = networks.GetValueOrDefault(name),
            Secrets = secrets.GetValueOrDefault(name),
            Configs = configs.GetValueOrDefault(name),
            DeployState = state.Deploys.GetValueOrDefault(name)?.Status.State,
            ExpireAfter = state.Lifetimes.GetValueOrDefault(name)?.ExpireAfter,
            ExpiresAt = state.Lifetimes.GetValueOrDefault(name)?.Deadline,
            Removal = state.Lifetimes.GetValueOrDefault(name)?.Removal?.Status,
        })];
    }

    /// <summary>
    /// The stack as a spec that can be deployed again. Secrets are without their data, which a deploy then leaves as it is.
    /// </summary>
    internal static StackSpec Inspect(ClusterState state, string name) =>
        Find(state, name) ?? throw new ApiException(404, $"stack {name} not found");

    internal static StackSpec? Find(ClusterState state, string name)
    {
        var spec = new StackSpec
        {
            OnFailure = state.Deploys.GetValueOrDefault(name)?.StatedAction,
            IsProtected = state.Deploys.GetValueOrDefault(name)?.IsProtected,
            Services = [.. ServicesOf(state, name).Select(s => s.Spec)],
            Secrets = [.. PayloadsOf(state.Secrets.Values, name).Select(s => PayloadApi.Masked(s).Spec)],
            Configs = [.. PayloadsOf(state.Configs.Values, name).Select(c => c.Spec)],
            Networks = [.. NetworksOf(state, name).Select(n => new NetworkCreateRequest
            {
                Name = n.Name,
                Driver = n.Driver,
                Scope = n.Scope,
                Internal = n.Internal,
                Attachable = n.Attachable,
                Ipam = ChosenRanges.Requested(state.Swarm!, n),
                EnableIpv4 = n.EnableIpv4,
                EnableIpv6 = n.EnableIpv6,
                Options = n.Options.Where(o => o.Key != VxlanId.Option).ToDictionary(StringComparer.Ordinal), // the cluster chooses it
                Labels = n.Labels,
            })],
        };
        return spec.Services.Count + spec.Networks.Count + spec.Secrets.Count + spec.Configs.Count > 0
            ? spec
            : null;
    }

    private static IEnumerable<string> DescribeKept(ClusterState state, StackLifetime preview) =>
    [
        .. preview.SharedVolumes.Select(volume => $"Volume {volume} stays, because a service of another stack has mounted it."),
        .. ServicesOf(state, preview.Stack).SelectMany(service => ExpiringVolumes.ListMounted(service.Spec))
            .Except(preview.Volumes, StringComparer.Ordinal)
            .Select(volume => $"Volume {volume} stays, because the preview's file has not created it. An admin can delete it."),
    ];

    private static string? Stack(IReadOnlyDictionary<string, string> labels) => labels.GetValueOrDefault(StackSpec.NamespaceLabel);

    private static IEnumerable<Service> ServicesOf(ClusterState state, string name) => state.ServiceIndex.InStack(name);

    private static IEnumerable<Network> NetworksOf(ClusterState state, string name) =>
        state.Networks.Values.Where(n => Stack(n.Labels) == name);

    private static IEnumerable<T> PayloadsOf<T>(IEnumerable<T> all, string name) where T : StoredPayload =>
        all.Where(p => Stack(p.Content.Labels) == name);

    private IReadOnlyList<StackSummary> List(ApiRequest request) =>
    [
        .. from stack in List(access.State)
           where request.Deployer?.Sees(stack.Name) != false
           select request.Deployer?.Spec.HasStack(stack.Name) == false ? stack with { IsViewOnly = true } : stack,
    ];

    /// <summary>A removal that would be refused stops nothing.</summary>
    private async Task<IReadOnlyList<string>> StopDependentsAsync(ApiRequest request, RemoveStack remove)
    {
        if (DependentStops.ListWaves(access.State, remove.Name) is not [_, ..] waves)
            return [];
        var trial = new PlannedRequest(access, request, remove);
        await trial.AdmitAsync();
        return trial.DryRun is null ? [] : await DependentStops.RunAsync(access, request, waves);
    }

    private async Task RemoveAsync(ApiRequest request)
    {
        var (state, remove) = (access.State, new RemoveStack(Name(request)) { At = access.Now, UserId = request.User?.User.Id });
        if (request.Flag("preview"))
            remove = StackLifetime.IsPreview(state, remove.Name)
                ? remove with { RemovesPreview = true }
                : throw new ApiException(404, $"stack {remove.Name} is no preview");
        else if (!state.Deploys.ContainsKey(remove.Name))
            _ = Inspect(state, remove.Name); // 404 without the stack
        var warnings = await StopDependentsAsync(request, remove);
        var planned = new PlannedRequest(access, request, remove with { At = access.Now });
        var reply = await planned.ProposeStackAsync();
        // With "volumes", the client goes on to delete what the notices would call kept.
        var own = request.Flag("volumes") || remove.RemovesPreview ? reply.Warnings.Except(planned.Plan.Notices) : reply.Warnings;
        if (remove.RemovesPreview)
            own = own.Concat(DescribeKept(state, state.Lifetimes[remove.Name]));
        await request.ReplyAsync(reply with { Warnings = [.. warnings, .. own] });
    }
}
