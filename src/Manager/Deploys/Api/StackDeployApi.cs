using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.Previews.Api;
using Orchestrator.Manager.Previews.State;
using Orchestrator.Manager.Routes.Api;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary><c>PUT /orch/stacks/{name}</c>, and its dry run.</summary>
internal sealed class StackDeployApi(ClusterAccess access, IHostNetworks host, PinImage pin)
{
    /// <summary>The request holds the data of the stack's secrets and configs, each up to a megabyte.</summary>
    private const long MaxStackBytes = 32 << 20;

    internal void Map(ClusterRoutes router)
    {
        router.Map("PUT", "/orch/stacks/{name}", Permission.Deploy, DeployAsync);
        router.Map("POST", "/orch/stacks/{name}/preview", Permission.Deploy, DryRunAsync);
        router.Map("POST", "/orch/stacks/{name}/mounts", Permission.Deploy, DryRunMountsAsync);
    }

    private async Task DeployAsync(ApiRequest request)
    {
        var (spec, adoption) = (await ReadSpecAsync(request), new LocalNetworkAdoption(host));
        var admitted = await new DeployAdmission(access, request, adoption, pin).RunAsync(spec);
        var pulled = await PullAsync(request, admitted);
        var reply = await CommitAsync(request, pulled, adoption);
        await request.ReplyAsync(pulled.Planned.WithoutKnownNotices(await CompleteAsync(request, pulled, reply)));
    }

    /// <summary>Lets the nodes pull with the request's credentials. A pull takes time, so the deploy is then planned again.</summary>
    private async Task<AdmittedDeploy> PullAsync(ApiRequest request, AdmittedDeploy admitted)
    {
        var (deploy, planned, _) = admitted;
        var (hasPulled, ofPulls) = await new PullLogins(request).PullAsync(access, planned, deploy.Spec.Services);
        List<string> warnings = [.. admitted.Warnings, .. ofPulls];
        if (!hasPulled)
            return admitted with { Warnings = warnings };
        deploy = deploy with { At = access.Now };
        return new(deploy, new(access, request, deploy) { Mounts = planned.Mounts }, warnings);
    }

    private async Task<StackReply> CommitAsync(ApiRequest request, AdmittedDeploy admitted, LocalNetworkAdoption adoption)
    {
        var (deploy, planned, _) = admitted;
        if (Unchanging(planned, deploy) is not { } same)
            return await adoption.ProposeAsync(planned, request.Stop);
        var isPreview = StackLifetime.IsPreview(planned.Before, deploy.Name);
        return await RepeatAsync(request, deploy with { Effects = planned.ListEffects() }, planned.Complete(same), isPreview);
    }

    /// <summary>Adds the warnings that depend on the state after the deploy's entry.</summary>
    private async Task<StackReply> CompleteAsync(ApiRequest request, AdmittedDeploy admitted, StackReply reply)
    {
        var (deploy, planned, warnings) = (admitted.Command, admitted.Planned, admitted.Warnings.ToList());
        var present = planned.Before.Deploys.GetValueOrDefault(deploy.Name)?.Status;
        var follows = access.State.Deploys.GetValueOrDefault(deploy.Name) is { Earlier: [var overtaken, ..], Status: var own }
            && (own.Id, overtaken.Id) == (reply.DeployId, present?.Id);
        if (follows && present is { HasEnded: false })
            warnings.Add($"this deploy has taken over from {DeployText.Describe(present)}");
        if (!request.Flag("plan") && planned.Plan.Changes.Count > 0)
            warnings.AddRange(VariablePolicy.Warn(planned.Before, deploy));
        if (!request.Flag("steps") && access.State.StackEnvs.GetValueOrDefault(deploy.Name) is { Env.Count: > 0 })
            warnings.Add($"WARNING: this client has not read the stored variables of stack {deploy.Name}: use \"orch stack deploy\"");
        warnings.AddRange(RouteWarnings.Find(access.State, deploy.Spec.Services.Select(service => service.Name)));
        warnings.AddRange(FreezeWarning.List(access.State, deploy.Spec.Services));
        warnings.AddRange(await MtuWarning.BuildAsync(host, deploy.Spec.Networks, request.Stop));
        warnings.AddRange(await access.Manager.AwaitImageCopies(deploy.Spec.Services.Select(service => service.Name), request.Stop));
        return reply with { PreviewUrl = PreviewUrlPlan.Choose(access.State, deploy), Warnings = [.. warnings, .. reply.Warnings] };
    }

    private async Task<StackReply> RepeatAsync(ApiRequest request, DeployStack deploy, StackReply reply, bool isPreview)
    {
        var repeat = new RepeatDeploy(deploy.Name, deploy.Waited ?? TimeSpan.Zero)
        {
            At = deploy.At, Effects = deploy.Effects, RenewsPreview = isPreview, ExpireAfter = deploy.Spec.ExpireAfter,
        };
        var isOrdered = deploy.Waited is not null;
        if (isPreview || isOrdered || deploy.Effects?.Text is not null)
            await access.ProposeAsync(repeat, request);
        return reply;
    }

    /// <summary>Returns what a deploy of the same body would change, or refuses it with the same message. Nothing is changed.</summary>
    private async Task DryRunAsync(ApiRequest request)
    {
        var spec = await ReadSpecAsync(request);
        var (deploy, planned, warnings) = await new DeployAdmission(access, request, new(host), pin).RunAsync(spec);
        var dryRun = await planned.DryRunAsync();
        var ofRoutes = RouteWarnings.Find(dryRun.State, deploy.Spec.Services.Select(service => service.Name));
        await request.ReplyAsync(new StackDryRun
        {
            Changes = dryRun.Outcome.Stack?.Changes ?? [], Plan = planned.Plan with { Mounts = planned.Mounts?.Lines ?? [] },
            Warnings = [.. warnings, .. ofRoutes, .. FreezeWarning.List(dryRun.State, deploy.Spec.Services), .. planned.Warnings],
            Before = StackApi.Find(planned.Before, deploy.Name),
            After = StackApi.Find(dryRun.State, deploy.Name) is { } after
                ? after with { OnFailure = deploy.Spec.OnFailure, IsProtected = deploy.Spec.IsProtected }
                : null,
        });
    }

    private async Task DryRunMountsAsync(ApiRequest request) =>
        await request.ReplyAsync((await DeployAdmission.ResolveAsync(access, request, await ReadSpecAsync(request), access.State)).DryRun);

    private async Task<StackSpec> ReadSpecAsync(ApiRequest request)
    {
        _ = StackApi.Name(request);
        _ = access.Manager;
        request.BodyLimit = MaxStackBytes;
        var spec = await request.StrictBodyAsync<StackSpec>();
        await access.FreshAsync(request.Stop);
        return spec;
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
        var recordsPause = deploy.HoldsDependents && ApplyRules.IsInForce(after, ClusterCapabilities.Questions);
        if (!hasSameAction || last is { Unawaited.Count: > 0 } || (recordsPause && last?.StatedAction != deploy.Spec.OnFailure))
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
