using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.ProjectFiles.Api;
using Orchestrator.Manager.ProjectFiles.Changes;
using Orchestrator.Manager.ProjectFiles.Resolution;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary>A client's change of services, with its plan. Every route that changes a service goes through this.</summary>
/// <remarks>
/// The plan is made for this manager's newest state. Another entry may come before the change, so the plan only informs and asks: Apply
/// keeps a volume from a second writer, and the leader checks the user's rights and other stacks' data.
/// </remarks>
internal sealed class PlannedRequest
{
    private readonly ClusterAccess access;
    private readonly ApiRequest request;
    private readonly Command command;
    private readonly Consent consent;
    private readonly Refusal? refusal;
    private ConsentPlan decision;
    private List<OwnedVolume> newlyWritten = [];
    private List<string> ofMounts = [];

    internal PlannedRequest(ClusterAccess access, ApiRequest request, Command unsigned)
    {
        (this.access, this.request, Before) = (access, request, access.State);
        command = ShownPlan.Expect(Before, request, ClusterAccess.Sign(unsigned, request));
        consent = new(request.Flag("force") || IsForcedUpdate(), request.Flag("ask"), request.Queries("accept"));
        refusal = Preflight.Check(Before, command);
        var dryRun = refusal is null ? CommandApplier.DryRun(Before, command) : null;
        refusal ??= dryRun!.Outcome.Refusal;
        DryRun = refusal is null ? dryRun : null;
        Plan = DryRun is null ? new() : new DifferencePlan(Before, DryRun, command).Build();
        decision = new(Before, command, Plan, consent);
    }

    internal ClusterState Before { get; }

    /// <summary>Null if the cluster refuses the change.</summary>
    internal Applied? DryRun { get; }

    internal ChangePlan Plan { get; private set; }

    /// <summary>Null unless the change is a deploy whose mounts this manager has resolved.</summary>
    internal MountResolution? Mounts { get; init; }

    /// <summary>The stack of the services that change; empty if they have none.</summary>
    private string Stack => (command as DeployStack)?.Name ?? DryRun?.State.Services.ChangesSince(Before.Services)
        .Select(change => StackNames.FromLabels((change.After ?? change.Before)!.Spec.Labels)).FirstOrDefault() ?? "";

    internal IEnumerable<string> Warnings => decision.ListWarnings().Concat(ofMounts);

    /// <summary>The lines and warnings that describe a deploy's file, and not an event. The next deploy does not repeat them.</summary>
    private List<string> Standing => field ??= DryRun is null
        ? []
        : [.. Mounts?.Lines ?? [], .. Mounts?.Warnings ?? [], .. new EndedServicePlan(Before, DryRun.State, command).ListCompleted()];

    internal StackReply WithoutKnownNotices(StackReply reply)
    {
        var known = InputRecordPlan.ListKnown(Before, Stack, Standing);
        return reply with
        {
            Warnings = [.. reply.Warnings.Where(warning => !known.Contains(warning))],
            Plan = reply.Plan is { } plan ? plan with { Mounts = [.. plan.Mounts.Where(line => !known.Contains(line))] } : null,
        };
    }

    /// <summary>Makes the checks of the change itself, without the question to a person.</summary>
    /// <exception cref="ApiException">The change would be refused.</exception>
    internal async Task<Applied> DryRunAsync()
    {
        if (DryRun is null)
            throw ClusterAccess.Refused(WithPruneAdvice() ?? refusal!);
        if (command is DeployStack deploy && !consent.IsForced)
            Require(RefusalKind.Denied, VariablePolicy.Check(Before, DryRun, deploy));
        if (command is RestoreStack or RestoreService or UpdateService { Rollback: true })
            await RequireImagesAsync(DryRun.State);
        await CompleteFromNodesAsync(DryRun);
        var writers = command is DeployStack stack
            ? new SecondWriterPlan(Before, DryRun.State, stack).Check().Concat(new PathCopyPlan(Before, DryRun.State, stack.Name).Check())
            : [];
        var findings = await new MountAdmission(access, request, Before).CheckAsync(DryRun.State, command, Stack);
        var refusals = findings.Where(finding => finding.Refuses).Select(finding => new Problem("", finding.Text)).ToList();
        Require(RefusalKind.Conflict, refusals.Count == 0 ? [] : [.. refusals, new("", "nothing was changed")]);
        ofMounts = findings.ConvertAll(finding => finding.Text);
        Require(RefusalKind.Conflict, [.. writers, .. new ForeignDataPlan(Before, DryRun.State).Check(), .. decision.CheckProtection()]);
        return DryRun;
    }

    /// <exception cref="ApiException">The plan refuses the change, or a person has to consent to it.</exception>
    internal async Task AdmitAsync()
    {
        if (WithPruneAdvice() is { } conflict)
            throw ClusterAccess.Refused(conflict);
        if (DryRun is null)
            return; // the proposal gets the refusal, because only Apply knows that this manager's state was not stale
        await DryRunAsync();
        Require(RefusalKind.Conflict, ShownPlan.Check(Plan, request));
        Require(RefusalKind.Conflict, decision.ListQuestions());
    }

    internal async Task<Outcome> ProposeAsync()
    {
        await AdmitAsync();
        var stored = command is DeployStack deploy
            ? deploy with { Spec = deploy.Spec with { VariableUses = null, Inputs = null } }
            : command;
        return await access.ProposeAsync(stored with { Effects = ListEffects() }, request);
    }

    internal ChangeEffects? ListEffects()
    {
        var effects = decision.ListEffects();
        if (DryRun is not null && InputRecordPlan.Plan(Before, DryRun.State, command, Standing) is { } inputs)
            effects = (effects ?? new()) with { Inputs = inputs };
        if (DryRun is not null && command is DeployStack deploy && KeptTextPlan.Plan(Before, DryRun.State, deploy) is { } text)
            effects = (effects ?? new()) with { Text = text };
        if (DryRun is null)
            return effects;
        var records = Stack.Length > 0 ? MountRecordPlan.Plan(Before, DryRun.State, Stack, Mounts) : [];
        return records.Count + newlyWritten.Count == 0
            ? effects
            : (effects ?? new()) with { Mounts = records, WrittenVolumes = newlyWritten.ConvertAll(volume => volume.Name) };
    }

    /// <summary>Proposes a change of several objects, and returns its response.</summary>
    internal async Task<StackReply> ProposeStackAsync() => Complete((await ProposeAsync()).Stack ?? new());

    internal StackReply Complete(StackReply reply) =>
        reply with { Plan = Plan.WithoutValues() with { Mounts = Mounts?.Lines ?? [] }, Warnings = [.. Warnings] };

    /// <summary>Proposes a change of one service, and returns its response.</summary>
    internal async Task<ServiceUpdateReply> ProposeServiceAsync()
    {
        await ProposeAsync();
        return new() { Plan = Plan.WithoutValues(), Warnings = [.. Warnings] };
    }

    /// <summary>The images and files of old versions give way on a full disk.</summary>
    private async Task RequireImagesAsync(ClusterState after)
    {
        var changes = after.Services.ChangesSince(Before.Services).ToList();
        var specs = changes.Select(change => change.After?.Spec)
            .Concat(command is RestoreStack stack ? after.Deploys.GetValueOrDefault(stack.Name)?.Pending?.Spec.Services ?? [] : []);
        var returning = ImageNames.For(specs.Select(spec => spec?.TaskTemplate))
            .Except(ImageNames.For(changes.Select(change => change.Before?.Spec.TaskTemplate)), StringComparer.Ordinal);
        var lost = await access.Manager.FindLostImages(returning, request.Stop);
        const string Advice = "old versions give way when a disk fills. Deploy that version from its sources, or choose a later one";
        Require(
            RefusalKind.Conflict,
            [.. lost.Select(image => new Problem("", $"no node has {ImageNames.Describe(after, image)} any more: {Advice}"))]);
    }

    /// <summary>A node reports a write within seconds. A change must not miss even those, so it asks.</summary>
    private async Task CompleteFromNodesAsync(Applied dryRun)
    {
        var mounts = new MountChangePlan(Before, dryRun.State, command, Stack);
        if (mounts.BuildQuery() is { } query)
            mounts.Reports = await StackPathAccess.AskAsync(access, request, Stack, query);
        mounts.Copies = await new MountAdmission(access, request, Before).CompareCopiesAsync(mounts.ListDeviceMoves(Mounts?.Sources ?? []));
        newlyWritten = mounts.ListNewlyWritten();
        if (newlyWritten.Count > 0)
        {
            var volumes = newlyWritten.Aggregate(
                Before.Volumes,
                (all, volume) => all.SetItem(volume.Name, volume with { Status = volume.Status with { IsWritten = true } }));
            Plan = new DifferencePlan(Before with { Volumes = volumes }, dryRun, command).Build();
        }

        Plan = mounts.AddTo(Plan, Mounts?.Sources ?? []);
        Plan = consent.Asks ? ShownPlan.AddTo(Plan, Before, command) : Plan;

        // In "service update", --force asks for a restart. It says nothing about the data that another command's change would leave.
        var resumesLoss = command is UpdateService { Rollback: false } && Plan.Losses.Any(loss => loss.Type == ProblemTypes.DataLeftBehind);
        decision = new(Before, command, Plan, resumesLoss ? consent with { IsForced = false } : consent);
    }

    /// <summary>Null unless the deploy is refused only because of services that have left its file, as after a rename.</summary>
    private Refusal? WithPruneAdvice()
    {
        if (refusal is not { Kind: RefusalKind.Conflict } || command is not DeployStack { Spec.Prune: false, Skipped.Count: 0 } deploy
            || CommandApplier.DryRun(Before, deploy with { Spec = deploy.Spec with { Prune = true } }).Outcome.Refusal is not null)
            return null;
        var names = string.Join(", ", DifferencePlan.ListOrphans(Before, deploy).Select(service => service.Spec.Name));
        var lacks = deploy.Disabled.Count > 0 ? "this deploy leaves out" : "the file no longer has";
        return refusal with { Problems = [.. refusal.Problems, new("", $"{lacks} {names}: deploy with --prune to remove it")] };
    }

    private static void Require(RefusalKind kind, List<Problem> problems)
    {
        if (problems.Count > 0)
            throw ClusterAccess.Refused(new(kind, problems));
    }

    /// <summary><c>service update --force</c> says so in the spec, which is all that the stock client can do.</summary>
    private bool IsForcedUpdate() => command is UpdateService { Rollback: false } update
        && update.Spec.TaskTemplate.ForceUpdate > Before.Services.GetValueOrDefault(update.Id)?.Spec.TaskTemplate.ForceUpdate;
}
