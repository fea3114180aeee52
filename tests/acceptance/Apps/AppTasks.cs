using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Acceptance.Apps;

/// <summary>The hosts on which the tasks of a lab run.</summary>
internal static class AppTasks
{
    /// <summary>A cluster whose manager host1 gets no task, so that every host with a task can fail.</summary>
    internal static async Task<LabCluster> UpAsync(string? program = null)
    {
        var lab = await LabCluster.UpAsync(program ?? OrchBinary.Path, 3, "--managers", "1");
        try
        {
            await lab.Orch().RunAsync("node update --availability pause host1");
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    /// <summary>Waits until all tasks serve on one host, and returns that host.</summary>
    /// <param name="except">The host that they have to leave.</param>
    internal static async Task<string> OneHostAsync(this LabCluster lab, int count, string? except = null)
    {
        var names = (await lab.ListAsync<Node>("host1", "/nodes")).ToDictionary(node => node.Id, node => node.Description!.Hostname);
        var hosts = await Shell.EventuallyAsync(
            $"{count} tasks on one host",
            async () => (await lab.LiveTasksAsync()).Select(task => task.IsServing() ? names[task.NodeId] : null).ToList(),
            found => found.Count == count && found.TrueForAll(host => host is not null && host != except && host == found[0]),
            Wait.Timeout);
        return hosts[0]!;
    }

    internal static async Task<List<TaskId>> TaskIdsAsync(this LabCluster lab) =>
        [.. (await lab.LiveTasksAsync()).Select(task => task.Id).Order()];
}
