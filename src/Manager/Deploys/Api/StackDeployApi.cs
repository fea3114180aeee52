using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Manager.State.Users;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Compose;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Paths.Resolution;
using Orchestrator.Shared.Model.Settings;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary><c>PUT /orch/stacks/{name}</c>, and its preview.</summary>
internal sealed class StackDeployApi(ClusterAccess access, IHostNetworks host, PinImage pin)
{
    /// <summary>The request holds the data of the stack's secrets and configs, each up to a megabyte.</summary>
    private const long MaxStackBytes = 32 << 20;

    internal void Map(ClusterRoutes router)
    {
        router.Map("PUT", "/orch/stacks/{name}", Permission.Deploy, DeployAsync);
        router.Map("POST", "/orch/stacks/{name}/preview", Permission.Deploy, PreviewAsync);
        router.Map("POST", "/orch/stacks/{name}/mounts", Permission.Deploy, PreviewMountsAsync);
    }

    private async Task DeployAsync(ApiRequest request)
    {
        var (warnings, adoption) = (new List<string>(), new LocalNetworkAdoption(host));
        var (deploy, mounts) = await ReadAsync(request, adoption, warnings);
        var planned = new PlannedRequest(access, request, deploy) { Mounts = mounts };
        if (await new PullLogins(request).PullAsync(access, planned, deploy.Spec.Services, warnings))
            planned = new(access, request, deploy = deploy with { At = access.Now }) { Mounts = mounts };
        var present = planned.Before.Deploys.GetValueOrDefault(deploy.Name)?.Status;
        var isPreview = StackLifetime.IsPreview(planned.Before, deploy.Name);
        var reply = Unchanging(planned, deploy) is { } same
            ? await RepeatAsync(request, deploy with { Effects = planned.ListEffects() }, planned.Complete(same), isPreview)
            : await adoption.ProposeAsync(planned, request.Stop);
        var follows = access.State.Deploys.GetValueOrDefault(deploy.Name) is { Earlier: [var overtaken, ..], Status: var own }
            && (own.Id, overtaken.Id) == (reply.DeployId, present?.Id);
        if (follows && present is { HasEnded: false })
            warnings.Add($"this deploy has taken over from {DeployText.Describe(present)}");
        if (!request.Flag("plan") && planned.Plan.Changes.Count > 0)
            warnings.AddRange(VariablePolicy.Warn(planned.Before, deploy));
        if (!request.Flag("steps") && access.State.StackEnvs.GetValueOrDefault(deploy.Name) is { Env.Count: > 0 })
            warnings.Add($"WARNING: this client has not read the stored variables of stack {deploy.Name}: deploy with orch 0.12.0 or later");
        warnings.AddRange(RouteWarnings.Find(access.State, deploy.Spec.Services.Select(service => service.Name)));
        warnings.AddRange(await MtuWarning.BuildAsync(host, deploy.Spec.Networks, request.Stop));
        warnings.AddRange(await access.Manager.AwaitImageCopies(deploy.Spec.Services.Select(service => service.Name), request.Stop));
        reply = reply with { PreviewUrl = PreviewUrlPlan.Choose(access.State, deploy) };
        await request.ReplyAsync(reply with { Warnings = [.. warnings, .. reply.Warnings] });
    }

    private async Task<StackReply> RepeatAsync(ApiRequest request, DeployStack deploy, StackReply reply, bool isPreview)
    {
        var repeat = new RepeatDeploy(deploy.Name, deploy.Waited ?? TimeSpan.Zero)
        {
            At = deploy.At, Effects = deploy.Effects, RenewsPreview = isPreview, ExpireAfter = deploy.Spec.ExpireAfter,
        };
        if (isPreview || (deploy.Waited is not null && ClusterCapabilities.Releases.IsAvailable(access.State.NodeIndex.Outdated.Values)))
            await access.ProposeAsync(repeat, request);
        return reply;
    }

    /// <summary>Returns what a deploy of the same body would change, or refuses it with the same message. Nothing is changed.</summary>
    private async Task PreviewAsync(ApiRequest request)
    {
        var warnings = new List<string>();
        var (deploy, mounts) = await ReadAsync(request, new(host), warnings);
        var planned = new PlannedRequest(access, request, deploy) { Mounts = mounts };
        var dryRun = await planned.PreviewAsync();
        warnings.AddRange(RouteWarnings.Find(dryRun.State, deploy.Spec.Services.Select(service => service.Name)));
        await request.ReplyAsync(new StackPreview
        {
            Changes = dryRun.Outcome.Stack?.Changes ?? [], Plan = planned.Plan with { Mounts = mounts?.Lines ?? [] },
            Warnings = [.. warnings, .. planned.Warnings],
            Before = StackApi.Find(planned.Before, deploy.Name),
            After = StackApi.Find(dryRun.State, deploy.Name) is { } after
                ? after with { OnFailure = deploy.Spec.OnFailure, IsProtected = deploy.Spec.IsProtected }
                : null,
        });
    }

    private async Task PreviewMountsAsync(ApiRequest request) =>
        await request.ReplyAsync((await ResolveAsync(request, await ReadSpecAsync(request))).Preview);

    private async Task<StackSpec> ReadSpecAsync(ApiRequest request)
    {
        _ = StackApi.Name(request);
        _ = access.Manager;
        request.BodyLimit = MaxStackBytes;
        var spec = await request.StrictBodyAsync<StackSpec>();
        await access.FreshAsync(request.Stop);
        return spec;
    }

    private async Task<MountResolution> ResolveAsync(ApiRequest request, StackSpec spec)
    {
        var name = StackApi.Name(request);
        if (MountResolver.Check(spec) is [_, ..] problems)
            throw ClusterAccess.Refused(new(RefusalKind.Invalid, problems));
        var tools = new SocketToolPlan(access.State, name, request.Deployer?.Spec);
        var groups = new HostGroupPlan(access.State, name, spec.Paths ?? new(), access.Manager.Self, tools);
        var resolver = new MountResolver(name, spec, StackPathAccess.ListMounts(access.State, name)) { PlanHostGroups = groups.Plan };
        return resolver.Resolve(resolver.Query is { } query ? await StackPathAccess.AskAsync(access, request, name, query) : []);
    }

    /// <summary>The command that the request asks for.</summary>
    private async Task<(DeployStack Command, MountResolution? Mounts)> ReadAsync(
        ApiRequest request, LocalNetworkAdoption adoption, List<string> warnings)
    {
        var (name, spec) = (StackApi.Name(request), await ReadSpecAsync(request));
        if (request.Deployer is null)
            spec = await adoption.AddAsync(access.State, spec, warnings, request.Stop);
        var mounts = spec.Paths is null ? null : await ResolveAsync(request, spec);
        if (mounts is { Preview.Problems: [_, ..] problems })
            throw ClusterAccess.Refused(new(RefusalKind.Invalid, [.. problems.Select(problem => new Problem("", problem))]));
        warnings.AddRange(mounts?.Warnings ?? []);
        if (mounts is not null)
            warnings.AddRange(MountRecordPlan.WarnOfOtherStacks(access.State, name, mounts, request.Deployer?.Spec));
        var deploy = CreateCommand(request, name, Complete(request, name, mounts?.Spec ?? spec, warnings)) with
        {
            Unawaited = VolumeFilesPlan.IsAvailable(access.State) ? request.Queries("skipped") : [],
            UpdatedLast = MountRecordPlan.ListUpdatedLast(access.State, name, spec, spec.Paths?.ImpliedDependencies ?? []),
        };
        deploy = FixedAddressAdmission.RemoveUnusable(access.State, deploy, warnings);
        await LeftoverCheck.RequireNoneAsync(access, deploy, request.Stop);
        var state = access.State;
        if (request.Deployer is { } deployer)
            deploy = new DeployerSpecPlan(state, deployer.Spec, warnings).Adjust(deploy);
        var tags = new TagResolver(state, new PullLogins(request).AddTo(pin), warnings)
        {
            Skipped = request.Queries("unresolved"), Deployer = request.Deployer?.Spec,
        };
        var judged = request.Deployer?.Spec ?? VariablePolicy.ListAuthors(state, deploy).FirstOrDefault();
        deploy = GuessedDependencies.Keep(state, await tags.ResolveAsync(deploy, request.Stop));
        deploy = deploy with { OwnImages = await OwnImages.FindAsync(state, judged, deploy.Spec.Services, pin, request.Stop) };
        return (await new DataFromRequest(access, request, warnings).AddAsync(deploy), mounts);
    }

    private StackSpec Complete(ApiRequest request, string name, StackSpec spec, List<string> warnings)
    {
        var state = access.State;
        warnings.AddRange(spec.Networks.SelectMany(n => HostRanges.Warn(state, n)));
        List<Node> nodes = [.. state.NodeIndex.Outdated.Values];
        var services = spec.Services.Select(s => StackReleases.Keep(s, state.ServiceIndex.Named(s.Name)?.Spec))
            .Select(s => OmittedSettings.Merge(state, ReadinessLabels.CopyToTemplate(s), null, warnings));

        // Only a client that knows the setting removes it.
        var isProtected = spec.IsProtected ?? (!request.Flag("plan") && LossPlan.IsProtected(state, name));
        var commit = spec.Commit?.WithSubject(ClusterCapabilities.CommitSubjects.IsAvailable(nodes) ? spec.Commit.Subject : null);
        spec = spec with
        {
            Services = [.. services.Select(s => ServiceCapabilities.RemoveIgnored(s, nodes, warnings))],
            Commit = ClusterCapabilities.GitCommits.IsAvailable(nodes) ? commit : null, IsProtected = isProtected ? true : null,
        };
        return ImageReusePlan.Plan(state, name, spec, warnings);
    }

    private DeployStack CreateCommand(ApiRequest request, string name, StackSpec spec)
    {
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
            Registries = Credentials(request, spec), Skipped = request.Queries("skipped"), Disabled = request.Queries("disabled"),
            UserId = request.User?.User.Id, // dry runs check the user's rights too
        };
        if (ClusterCapabilities.Deploys.IsAvailable(access.State.NodeIndex.Outdated.Values))
        {
            deploy = deploy with
            {
                HoldsDependents = request.Flag("steps"), IsExclusive = request.Flag("exclusive"),
                Monitor = WatchApi.ReadDuration(request, "monitor"), Waited = WatchApi.ReadDuration(request, "waited"),
            };
        }

        return deploy;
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
    /// Such a deploy joins the update that is under way. It is written after a failure, and if a migration or a start is due.
    /// </summary>
    private static StackReply? Unchanging(PlannedRequest planned, DeployStack deploy)
    {
        var last = planned.Before.Deploys.GetValueOrDefault(deploy.Name);
        if (planned.DryRun is not { Outcome.Stack: { } reply, Changes.IsEmpty: true, State: var after })
            return null;
        if (!ReferenceEquals(after.RegistryLogins, planned.Before.RegistryLogins))
            return null;
        if (last?.IsProtected != deploy.Spec.IsProtected || planned.Plan.Changes.Any(change => change.StartsAgain))
            return null;
        var hasSameAction = last is null ? deploy.Spec.OnFailure is null : DeployRequestSteps.OnFailure(last, deploy) == last.OnFailure;
        if (!hasSameAction || last is { Unawaited.Count: > 0 })
            return null;
        return last switch
        {
            null => reply,
            { Phase: DeployPhase.Succeeded } when !IsMigrationDue() => reply,
            { Status.State: DeployState.Updating } => reply with { DeployId = last.Status.Id },
            _ => null,
        };

        bool IsMigrationDue() => new DeployOrder(planned.Before, after, deploy, ApplyRules.InForce(after)).EarlySteps().Count > 0;
    }
}
