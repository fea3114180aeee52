using System.Text;
using System.Text.Json.Nodes;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands;
using Orchestrator.Server.Import.Sources;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Server.Import.Transfer;

/// <summary>Changes services and waits for their tasks, with only the calls that Docker's managers and orch's both have.</summary>
internal sealed class ServiceControl(EngineClient manager, TimeProvider time)
{
    private const int MaxIdsPerFilter = 50;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100), StartTimeout = TimeSpan.FromMinutes(3);

    /// <summary>The time that a task has to end, after its grace period.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMinutes(2);

    /// <summary>The write itself is not cancelled, because it could then take effect after the undo.</summary>
    /// <param name="edit">Makes the new spec's JSON of the present one's.</param>
    internal async Task UpdateAsync(string id, Func<string, string> edit, CancellationToken stop)
    {
        while (true)
        {
            var service = await manager.GetJsonAsync($"/services/{id}", stop);
            var spec = Encoding.UTF8.GetBytes(edit(service.GetProperty("Spec").GetRawText()));
            var version = service.GetProperty("Version").GetProperty("Index").GetUInt64();
            try
            {
                await manager.SendRawAsync(
                    HttpMethod.Post, $"/services/{id}/update?version={version}", spec, reply => reply, CancellationToken.None);
                return;
            }
            catch (EngineException e) when (e.IsOutOfSequence)
            {
                await Task.Delay(PollInterval, time, stop); // the manager has written the service's status
            }
        }
    }

    /// <summary>Stops the services, and waits until their tasks on the nodes that are up have ended.</summary>
    internal async Task StopAsync(IReadOnlyList<string> ids, CancellationToken stop)
    {
        await Concurrent.EachAsync(ids, id => UpdateAsync(id, SuspensionPlan.Stop, stop));
        var nodes = await manager.GetAsync<IReadOnlyList<Node>>("/nodes", stop);
        var up = nodes.Where(node => node.Status.State != NodeState.Down).ToDictionary(node => node.Id, node => node.Description?.Hostname);
        for (var began = time.GetTimestamp(); ; await Task.Delay(PollInterval, time, stop))
        {
            var live = (await TasksAsync(ids, stop)).Where(task => !task.Status.State.IsTerminal() && up.ContainsKey(task.NodeId)).ToList();
            if (live.Count == 0)
                return;
            if (time.GetElapsedTime(began) > StopTimeout + live.Max(task => task.Spec.ContainerSpec?.StopGracePeriod ?? TimeSpan.Zero))
                throw new CommandException($"task {live[0].Id} on {up[live[0].NodeId]} does not stop: check the daemon of that host");
        }
    }

    /// <summary>The tasks that are meant to run, once so many have got as far as this state; null if they do not in time.</summary>
    internal async Task<IReadOnlyList<ServiceTask>?> AwaitTasksAsync(string id, int count, TaskState state, CancellationToken stop)
    {
        for (var began = time.GetTimestamp(); time.GetElapsedTime(began) < StartTimeout; await Task.Delay(PollInterval, time, stop))
        {
            var tasks = (await TasksAsync([id], stop))
                .Where(task => task.DesiredState <= TaskState.Running && task.Status.State >= state && !task.Status.State.IsTerminal())
                .ToList();
            if (tasks.Count >= count)
                return tasks;
        }

        return null;
    }

    /// <summary>Creates a service with one task that is not restarted, and returns its container when it runs.</summary>
    internal async Task<string> StartHelperAsync(ServiceSpec spec, CancellationToken stop)
    {
        var id = (await manager.SendAsync<ServiceSpec, ServiceCreateReply>(HttpMethod.Post, "/services/create", spec, stop)).Id.Value;
        for (var began = time.GetTimestamp(); ; await Task.Delay(PollInterval, time, stop))
        {
            var status = (await TasksAsync([id], stop)).MaxBy(task => task.CreatedAt)?.Status;
            if (status is { State: TaskState.Running, ContainerStatus: { } container })
                return container.ContainerId;
            if (status?.State.IsTerminal() == true || time.GetElapsedTime(began) > StartTimeout)
                throw new CommandException(
                    $"the temporary service {spec.Name} does not start: {status?.Err ?? status?.Message ?? "it has no task"}");
        }
    }

    internal async Task<List<ServiceTask>> TasksAsync(IEnumerable<string> services, CancellationToken stop)
    {
        var tasks = new List<ServiceTask>();
        foreach (var ids in services.Chunk(MaxIdsPerFilter))
            tasks.AddRange(await ReadTasksAsync(OptionalObjects.Filtered("/tasks", "service", ids), stop));
        return tasks;
    }

    /// <summary>Without their networks, which Docker shows in another form than the model has.</summary>
    internal Task<IReadOnlyList<ServiceTask>> ReadTasksAsync(string path, CancellationToken stop) =>
        manager.SendRawAsync(HttpMethod.Get, path, null, json =>
        {
            var tasks = JsonNode.Parse(json)!.AsArray();
            foreach (var task in tasks)
                task!.AsObject().Remove(nameof(ServiceTask.NetworksAttachments));
            return ModelJson.Type<IReadOnlyList<ServiceTask>>().Read(tasks.ToJsonString())!;
        }, stop);

    /// <summary>Removes the temporary services of one import.</summary>
    internal async Task RemoveHelpersAsync(HelperImage helper, CancellationToken stop)
    {
        var path = OptionalObjects.Filtered("/services", "label", helper.Filter);
        foreach (var service in await manager.GetAsync<IReadOnlyList<Service>>(path, stop))
            await manager.DeleteIfExistsAsync($"/services/{service.Id}", stop);
    }
}
