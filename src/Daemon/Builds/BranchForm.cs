using System.Text;
using Orchestrator.Manager.Deploys.Api;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Worker.Images.Build;

namespace Orchestrator.Daemon.Builds;

/// <summary>Plans and deploys a branch for the form "From Git". The client reads the files, as it will in each run of the watch.</summary>
/// <param name="client">The command that starts this daemon's own client.</param>
internal sealed class BranchForm(BuildService builds, IReadOnlyList<string> client, TimeProvider time)
{
    internal BranchReader Reader => new(
        (source, stop) => BranchHead.FindAsync(builds.CommitOfAsync, source, time, stop),
        (stack, wanted, stop) => RunAsync(["--dry-run", "--", stack], wanted, stop),
        (stack, wanted, stop) => RunAsync(["--", stack], wanted, stop));

    private Task<WatchReply> RunAsync(string[] arguments, WatchRequest wanted, CancellationToken stop) =>
        builds.WithRepositoryAsync(wanted.Source, wanted.Commit!, (root, folder) => RunAsync(arguments, wanted, root, folder, stop), stop);

    private async Task<WatchReply> RunAsync(string[] arguments, WatchRequest wanted, string root, string folder, CancellationToken stop)
    {
        var orch = new ChildProcess([.. client, "stack", "watch", "form", .. arguments])
        {
            Folder = folder, Environment = WatchedBuild.CreateEnvironment(wanted.Commit!, root), KeepsOutput = true,
            Input = Encoding.UTF8.GetString(ModelJson.Write(wanted)),
        };
        var exit = await orch.RunAsync(WatchedBuild.Timeout, time, stop);
        if (exit.IsTimedOut)
            throw new ApiException(504, $"the deploy of the branch has not ended within {WatchedBuild.Timeout.TotalMinutes:0} minutes");
        return exit.Code == 0
            ? ModelJson.Read<WatchReply>(Encoding.UTF8.GetBytes(exit.Output))
            : throw new ApiException(500, $"the deploy of the branch has failed: {exit.Errors.Trim()}");
    }
}
