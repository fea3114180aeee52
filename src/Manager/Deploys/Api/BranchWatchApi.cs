using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.State;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Manager.Deploys.Api;

/// <summary>The functions that read a branch with this manager's keys. Each throws if the branch cannot be read.</summary>
/// <param name="HeadAsync">Finds the commit of a <c>URL#BRANCH:FOLDER</c>.</param>
/// <param name="PreviewAsync">Plans the deploy of a stack at the request's commit. It stores nothing.</param>
public sealed record BranchReader(
    Func<string, CancellationToken, Task<string>> HeadAsync,
    Func<string, WatchRequest, CancellationToken, Task<WatchPreview>> PreviewAsync);

/// <summary><c>PUT /orch/watches/{name}</c>, and its preview. The other calls for a watch are those for its config.</summary>
internal sealed class BranchWatchApi(ClusterAccess access, BranchReader? branches)
{
    private BranchReader Branches => branches ?? throw new ApiException(501, "this manager cannot read Git repositories");

    internal void Map(ClusterRoutes router)
    {
        router.Map("PUT", "/orch/watches/{name}", Permission.Admin, PutAsync);
        router.Map("POST", "/orch/watches/{name}/preview", Permission.Admin, PreviewAsync);
    }

    private static async Task<WatchRequest> ReadAsync(ApiRequest request)
    {
        var wanted = await request.StrictBodyAsync<WatchRequest>();
        var problems = wanted.Accepted.Except(QuestionCodes.ListAll(), StringComparer.Ordinal)
            .Select(code => new Problem("Accepted", $"'{code}' is not the code of a question")).ToList();
        if (wanted.Tag.Length > 0 && !ImageReference.TryParse(wanted.Tag, out _, out var reason))
            problems.Add(new("Tag", reason));
        return problems.Count == 0 ? wanted : throw ClusterAccess.Refused(new(RefusalKind.Invalid, problems));
    }

    private static List<string> ListFlags(WatchRequest wanted, StackStamp stamp)
    {
        List<string> flags = [.. wanted.Accepted.Select(code => $"--accept={code}"), $"--stamp={stamp.Digest}"];
        if (wanted.IsForced)
            flags.Add("--force");
        if (wanted.Prunes)
            flags.Add("--prune");
        return flags;
    }

    private async Task PreviewAsync(ApiRequest request)
    {
        var wanted = await ReadAsync(request);
        var commit = await Branches.HeadAsync(wanted.Source, request.Stop);
        var preview = await Branches.PreviewAsync(request.Argument("name"), wanted with { Commit = commit }, request.Stop);
        await request.ReplyAsync(preview with { Commit = commit });
    }

    private async Task PutAsync(ApiRequest request)
    {
        var (name, wanted) = (request.Argument("name"), await ReadAsync(request));
        var head = await Branches.HeadAsync(wanted.Source, request.Stop);
        if (wanted.Commit is { } shown && shown != head)
        {
            const string Moved = "the branch has a new commit since this plan was shown, so nothing was changed: check the new plan";
            throw new ApiException(409, Moved, [new("", Moved) { Member = ChangePlan.OutdatedMember }]);
        }

        var watch = new BuildWatch { Name = name, Source = wanted.Source, Tag = wanted.Tag, Stack = wanted.File, Push = wanted.Push };
        var put = new PutWatch(name, ClusterAccess.NewId(), watch.ToConfig()) { At = access.Now, Variables = wanted.Variables };
        var state = access.State;
        if (wanted.Commit is not null)
        {
            // The first run finds the stack with this watch and its variables.
            var stamp = StackStamp.Read(CommandApplier.DryRun(state, put).State, name);
            put = put with { Spec = (watch with { Approval = new(head, ListFlags(wanted, stamp)) }).ToConfig() };
        }

        await access.ProposeAsync(ShownPlan.Expect(state, request, put), request);
        await request.ReplyAsync(204);
    }
}
