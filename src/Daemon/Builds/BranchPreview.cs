using System.Text;
using Orchestrator.Manager.Deploys.Api;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Worker.Images.Build;

namespace Orchestrator.Daemon.Builds;

/// <summary>Plans the deploy of a branch before it is watched. The client reads the files, as it will in each run of the watch.</summary>
/// <param name="client">The command that starts this daemon's own client.</param>
internal sealed class BranchPreview(BuildService builds, IReadOnlyList<string> client, TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    internal BranchReader Reader => new((source, stop) => BranchHead.FindAsync(builds.CommitOfAsync, source, time, stop), RunAsync);

    private Task<WatchPreview> RunAsync(string stack, WatchRequest wanted, CancellationToken stop) =>
        builds.WithRepositoryAsync(wanted.Source, wanted.Commit!, (root, folder) => PlanAsync(stack, wanted, root, folder, stop), stop);

    private async Task<WatchPreview> PlanAsync(string stack, WatchRequest wanted, string root, string folder, CancellationToken stop)
    {
        var orch = new ChildProcess([.. client, "stack", "watch", "plan", "--", stack])
        {
            Folder = folder, Environment = WatchedBuild.CreateEnvironment(wanted.Commit!, root), KeepsOutput = true,
            Input = Encoding.UTF8.GetString(ModelJson.Write(wanted)),
        };
        var exit = await orch.RunAsync(Timeout, time, stop);
        if (exit.IsTimedOut)
            throw new ApiException(504, $"the plan of the branch was not ready within {Timeout.TotalMinutes:0} minutes");
        return exit.Code == 0
            ? ModelJson.Read<WatchPreview>(Encoding.UTF8.GetBytes(exit.Output))
            : throw new ApiException(500, $"the plan of the branch has failed: {exit.Errors.Trim()}");
    }
}
