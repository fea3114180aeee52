using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Manager.State.Users;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Settings;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary><c>/orch/stacks</c>: services, networks, secrets and configs under one name, changed as a whole or not at all.</summary>
internal sealed class StackApi(ClusterAccess access, IHostNetworks host, PinImage pin)
{
    /// <summary>The request holds the data of the stack's secrets and configs, each up to a megabyte.</summary>
    private const long MaxStackBytes = 32 << 20;

    internal void Map(ClusterRoutes router)
    {
        router.Map("GET", "/orch/stacks", Permission.ReadStack, r => r.ReplyAsync(List(r)));
        router.Map("GET", "/orch/stacks/{name}", Permission.ReadStack, r => r.ReplyAsync(Inspect(access.State, Name(r))));
        router.Map("PUT", "/orch/stacks/{name}", Permission.Deploy, DeployAsync);
        router.Map("POST", "/orch/stacks/{name}/preview", Permission.Deploy, PreviewAsync);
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
        return [.. services.Keys.Union(networks.Keys).Union(secrets.Keys).Union(configs.Keys).Order(StringComparer.Ordinal)
            .Select(name => new StackSummary
        {
            Name = name,
            Services = services.GetValueOrDefault(name),
            Networks = networks.GetValueOrDefault(name),
            Secrets = secrets.GetValueOrDefault(name),
            Configs = configs.GetValueOrDefault(name),
            DeployState = state.Deploys.GetValueOrDefault(name)?.Status.State,
        })];
    }

    /// <summary>
    /// The stack as a spec that can be deployed again. Secrets are without their data, which a deploy then leaves as it is.
    /// </summary>
    internal static StackSpec Inspect(ClusterState state, string name) =>
        Find(state, name) ?? throw new ApiException(404, $"stack {name} not found");

    private static StackSpec? Find(ClusterState state, string name)
    {
        var spec = new StackSpec
        {
            OnFailure = state.Deploys.GetValueOrDefault(name)?.OnFailure is DeployFailureAction.Rollback and var action ? action : null,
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

    private static string? Stack(IReadOnlyDictionary<string, string> labels) => labels.GetValueOrDefault(StackSpec.NamespaceLabel);

    private static IEnumerable<Service> ServicesOf(ClusterState state, string name) => state.ServiceIndex.InStack(name);

    private static IEnumerable<Network> NetworksOf(ClusterState state, string name) =>
        state.Networks.Values.Where(n => Stack(n.Labels) == name);

    private static IEnumerable<T> PayloadsOf<T>(IEnumerable<T> all, string name) where T : StoredPayload =>
        all.Where(p => Stack(p.Content.Labels) == name);

    private IReadOnlyList<StackSummary> List(ApiRequest request) =>
        [.. List(access.State).Where(stack => request.Deployer?.Spec.HasStack(stack.Name) != false)];

    private async Task DeployAsync(ApiRequest request)
    {
        var warnings = new List<string>();
        var deploy = await ReadAsync(request, warnings);
        var present = access.State.Deploys.GetValueOrDefault(deploy.Name)?.Status;
        var reply = Unchanging(access.State, deploy) ?? (await access.ProposeAsync(deploy, request)).Stack ?? new();
        if (access.State.Deploys.GetValueOrDefault(deploy.Name) is { Earlier: [var overtaken, ..], Status: var own }
            && own.Id == reply.DeployId && overtaken.Id == present?.Id && !present.HasEnded)
            warnings.Add($"this deploy has taken over from {DeployText.Describe(present)}");
        warnings.AddRange(RouteWarnings.Find(access.State, deploy.Spec.Services.Select(service => service.Name)));
        warnings.AddRange(await MtuWarning.BuildAsync(host, deploy.Spec.Networks, request.Stop));
        warnings.AddRange(await access.Manager.AwaitImageCopies(deploy.Spec.Services.Select(service => service.Name), request.Stop));
        await request.ReplyAsync(reply with { Warnings = warnings });
    }

    /// <summary>Returns what a deploy of the same body would change, or refuses it with the same message. Nothing is changed.</summary>
    private async Task PreviewAsync(ApiRequest request)
    {
        var warnings = new List<string>();
        var deploy = await ReadAsync(request, warnings);
        var state = access.State;
        if (Preflight.Check(state, deploy) is { } refusal)
            throw ClusterAccess.Refused(refusal);
        var dryRun = CommandApplier.DryRun(state, deploy);
        if (dryRun.Outcome.Refusal is { } refused)
            throw ClusterAccess.Refused(refused);
        await request.ReplyAsync(new StackPreview
        {
            Changes = dryRun.Outcome.Stack?.Changes ?? [],
            Warnings = [.. warnings, .. RouteWarnings.Find(dryRun.State, deploy.Spec.Services.Select(service => service.Name))],
            Before = Find(state, deploy.Name),
            After = Find(dryRun.State, deploy.Name) is { } after ? after with { OnFailure = deploy.Spec.OnFailure } : null,
        });
    }

    /// <summary>The command that the request asks for.</summary>
    private async Task<DeployStack> ReadAsync(ApiRequest request, List<string> warnings)
    {
        var name = Name(request);
        _ = access.Manager;
        request.BodyLimit = MaxStackBytes;
        var spec = await request.StrictBodyAsync<StackSpec>();
        await access.FreshAsync(request.Stop);
        warnings.AddRange(spec.Networks.SelectMany(n => HostRanges.Warn(access.State, n)));
        List<Node> nodes = [.. access.State.NodeIndex.Outdated.Values];
        var services = spec.Services.Select(s => OmittedSettings.Merge(access.State, ReadinessLabels.CopyToTemplate(s), null, warnings))
            .Select(s => UserConstraints.AddTo(s, request.Deployer?.Spec));
        spec = spec with { Services = [.. services.Select(s => ServiceCapabilities.RemoveIgnored(s, nodes, warnings))] };
        spec = ImageReusePlan.Plan(access.State, name, spec, warnings);
        spec = ClusterCapabilities.GitCommits.IsAvailable(nodes) ? spec : spec with { Commit = null };
        var deploy = new DeployStack(
            name,
            spec,
            [.. spec.Networks.Select(_ => new NetworkId(ClusterAccess.NewId()))],
            [.. spec.Services.Select(_ => new ServiceId(ClusterAccess.NewId()))])
        {
            At = access.Now,
            SecretIds = [.. spec.Secrets.Select(_ => ClusterAccess.NewId())],
            ConfigIds = [.. spec.Configs.Select(_ => ClusterAccess.NewId())],
            ClusterVolumeIds = [.. spec.ClusterVolumes.Select(_ => ClusterAccess.NewId())],
            Registries = Credentials(request, spec),
            UserId = request.User?.User.Id, // dry runs check the user's rights too
        };
        if (ClusterCapabilities.Deploys.IsAvailable(nodes))
        {
            deploy = deploy with
            {
                HoldsDependents = request.Flag("steps"), IsExclusive = request.Flag("exclusive"),
                Monitor = WatchApi.ReadDuration(request, "monitor"), Waited = WatchApi.ReadDuration(request, "waited"),
            };
        }

        deploy = FixedAddressAdmission.RemoveUnusable(access.State, deploy, warnings);
        var tags = new TagResolver(access.State, pin, warnings)
        {
            Skipped = request.Queries("unresolved"), Deployer = request.Deployer?.Spec,
        };
        return await tags.ResolveAsync(deploy, request.Stop);
    }

    /// <summary>Gives each service the credentials for its own image's registry and no others.</summary>
    private static Dictionary<string, RegistryAuth> Credentials(ApiRequest request, StackSpec spec)
    {
        var all = request.AllRegistryCredentials();
        var own = new Dictionary<string, RegistryAuth>(StringComparer.Ordinal);
        foreach (var service in spec.Services)
        {
            var image = RegistryLogin.ImageOf(service.TaskTemplate);
            if (all.TryGetValue(RegistryNames.Split(image).Registry, out var credentials) && !credentials.IsEmpty)
                own[service.Name] = credentials.BoundTo(image);
        }

        return own;
    }

    /// <summary>
    /// The reply to a deploy that changes nothing, so that its data need not be written to the log again; null if it changes something.
    /// Such a deploy joins the update that is under way. After a failure it is written, because its migration may run again.
    /// </summary>
    private static StackReply? Unchanging(ClusterState state, DeployStack deploy)
    {
        var last = state.Deploys.GetValueOrDefault(deploy.Name);
        var isSettled = last is null ? deploy.Spec.OnFailure is null
            : (last.Status.HasSucceeded || last.Status.State == DeployState.Updating)
                && DeployRequestSteps.OnFailure(last, deploy) == last.OnFailure;
        return isSettled && Preflight.Check(state, deploy) is null
            && CommandApplier.DryRun(state, deploy) is { Outcome: { Refusal: null, Stack: { } reply }, Changes.IsEmpty: true } applied
            && ReferenceEquals(applied.State.RegistryLogins, state.RegistryLogins)
            ? reply with { DeployId = last?.Status is { HasEnded: false } status ? status.Id : null }
            : null;
    }

    private async Task RemoveAsync(ApiRequest request)
    {
        var (state, remove) = (access.State, new RemoveStack(Name(request)) { At = access.Now, UserId = request.User?.User.Id });
        if (!state.Deploys.ContainsKey(remove.Name))
            _ = Inspect(state, remove.Name); // 404 without the stack
        if (ClusterCapabilities.StackRemoval.IsAvailable(state.NodeIndex.Outdated.Values))
        {
            await request.ReplyAsync((await access.ProposeAsync(remove, request)).Stack ?? new());
            return;
        }

        // Older managers need an entry for each object. After the dry run, only another client's change can stop those half way.
        var (outcome, needed) = (CommandApplier.DryRun(state, remove).Outcome, BackupAdmission.CheckRemoval(state, remove).ToList());
        if (outcome.Refusal is not null || needed.Count > 0)
            throw ClusterAccess.Refused(outcome.Refusal ?? new(RefusalKind.Invalid, needed));
        foreach (var change in outcome.Stack!.Changes)
        {
            await access.ProposeAsync(change.Kind switch
            {
                "service" => new RemoveService(new(change.Id)) { At = access.Now },
                "secret" => new RemoveSecret(change.Id) { At = access.Now },
                "config" => new RemoveConfig(change.Id) { At = access.Now },
                _ => new RemoveNetwork(new(change.Id)) { At = access.Now },
            }, request);
        }

        await request.ReplyAsync(outcome.Stack);
    }
}
