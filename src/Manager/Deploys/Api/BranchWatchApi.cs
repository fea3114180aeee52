using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary>Plans or makes the deploy of a stack at the request's commit.</summary>
public delegate Task<WatchReply> DeployBranch(string stack, WatchRequest request, CancellationToken stop);

/// <summary>The functions that read a branch with this manager's keys. Each throws if the branch cannot be read.</summary>
/// <param name="HeadAsync">Finds the commit of a <c>URL#BRANCH:FOLDER</c>.</param>
public sealed record BranchReader(
    Func<string, CancellationToken, Task<string>> HeadAsync, DeployBranch PreviewAsync, DeployBranch DeployAsync);

/// <summary><c>PUT /orch/watches/{name}</c>, and its preview. The other calls for a watch are those for its config.</summary>
internal sealed class BranchWatchApi(ClusterAccess access, BranchReader? branches)
{
    private BranchReader Branches => branches ?? throw new ApiException(501, "this manager cannot read Git repositories");

    internal void Map(ClusterRoutes router)
    {
        router.Map("PUT", "/orch/watches/{name}", Permission.Admin, PutAsync);
        router.Map("POST", "/orch/watches/{name}/preview", Permission.Admin, PreviewAsync);
    }

    private static ApiException Refuse(IReadOnlyList<Problem> problems) => new(409, string.Join("; ", problems), problems);

    private async Task PreviewAsync(ApiRequest request)
    {
        var wanted = await request.StrictBodyAsync<WatchRequest>();
        var commit = await Branches.HeadAsync(wanted.Source, request.Stop);
        var preview = await Branches.PreviewAsync(request.Argument("name"), wanted with { Commit = commit }, request.Stop);
        await request.ReplyAsync(preview with { Commit = commit });
    }

    /// <summary>The deploy comes first, with the variables. So a refused one leaves no watch that would deploy the commit unseen.</summary>
    private async Task PutAsync(ApiRequest request)
    {
        var (name, wanted) = (request.Argument("name"), await request.StrictBodyAsync<WatchRequest>());
        var watch = new BuildWatch { Name = name, Source = wanted.Source, Tag = wanted.Tag, Stack = wanted.File, Push = wanted.Push };
        Check(watch, wanted);
        var (head, reply) = (await Branches.HeadAsync(wanted.Source, request.Stop), new WatchReply());
        if (wanted.Commit is { } shown)
        {
            const string Moved = "the branch has a new commit since this plan was shown, so nothing was changed: preview it again";
            if (shown != head)
                throw Refuse([new("", Moved) { Member = ChangePlan.OutdatedMember }]);
            reply = await Branches.DeployAsync(name, wanted, request.Stop);
            if (reply.Problems.Count > 0)
                throw Refuse(reply.Problems);
            watch = FormDeployPlan.Begin(watch, head, access.Now);
        }

        await access.ProposeAsync(Put(watch), request);
        await request.ReplyAsync(reply);
    }

    /// <exception cref="ApiException">The watch would be refused, so its deploy must not begin.</exception>
    private void Check(BuildWatch watch, WatchRequest wanted)
    {
        if (!watch.IsOfStack && !ImageReference.TryParse(watch.Tag, out _, out var reason))
            throw new ApiException(400, $"Tag: {reason}");
        if (wanted is { Commit: null, Variables.Count: > 0 })
            throw new ApiException(400, "Variables: they are stored by a deploy, so the request needs a Commit");
        if (wanted.Commit is not null && !watch.IsOfStack)
            throw new ApiException(400, "Commit: a watch that builds an image has no preview");
        var (state, put) = (access.State, Put(watch));
        if ((Preflight.Check(state, put) ?? CommandApplier.DryRun(state, put).Outcome.Refusal) is { } refusal)
            throw ClusterAccess.Refused(refusal);
    }

    private PutWatch Put(BuildWatch watch) => new(ClusterAccess.NewId(), watch.ToConfig()) { At = access.Now };
}
