using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Tests.Unit.Worker.Agent;

/// <summary>A client acts on the container of a task that has no alias, as those of Swarm's dialect and of jobs have none.</summary>
public sealed class OneContainerTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_task_outlasts_a_restart_and_still_ends_with_a_crash()
    {
        await using var node = new TestNode();
        var id = await RunAsync(node);

        await RestartAsync(node, id);

        var pid = node.Host.Containers.TryFind(id)!.State.Pid;
        await UntilAsync(node, status => status is { State: TaskState.Running, NotReady: false } && status.ContainerStatus!.Pid == pid);
        node.Host.Runtime.Exit(id, 1);
        await UntilAsync(node, status => status.State == TaskState.Failed);
    }

    [Fact]
    public async Task A_task_ends_with_its_container_after_the_client_has_given_its_restart_up()
    {
        await using var node = new TestNode();
        using var client = new CancellationTokenSource();
        var id = await RunAsync(node);
        var restart = await BeginRestartAsync(node, id, client.Token);

        await client.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => restart);
        node.Host.Runtime.Exit(id, 1);

        await UntilAsync(node, status => status.State == TaskState.Failed);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_call_that_has_ended_with_the_daemon_does_not_hide_a_later_crash(bool isRestart)
    {
        var node = new TestNode();
        var id = await RunAsync(node);
        await node.StopDaemonAsync();
        var directory = DirectoryOf(node, id);
        directory.Write(directory.ReadState()! with { StoppedByUser = true, IsRestartedByClient = isRestart, StoppedByClient = !isRestart });
        await using var again = new TestNode(node.Host);
        again.Manager.Send(complete: true, [TestNode.Assign(1)]);
        await UntilAsync(again, status => status.State == TaskState.Running);

        again.Host.Runtime.Exit(id, 1);

        await UntilAsync(again, status => status.State == TaskState.Failed);
    }

    [Theory]
    [InlineData("stop")]
    [InlineData("kill")]
    public async Task A_container_that_a_client_has_ended_is_replaced_and_never_starts_again(string call)
    {
        await using var node = new TestNode();
        var (id, containers) = (await RunAsync(node), node.Host.Containers);
        if (call == "stop")
            await containers.StopAsync(await containers.Replicas.AnnounceClientStopAsync(id, null, Stop), null, null, Stop);
        else
            await containers.KillAsync(id, null, Stop);

        await Assert.ThrowsAsync<ContainerConflictException>(() => containers.StartAsync(id, Stop));
        await UntilAsync(node, status => status.State.IsTerminal());
        await Assert.ThrowsAsync<ContainerConflictException>(() => RestartAsync(node, id));
    }

    [Fact]
    public async Task A_client_cannot_start_a_task_that_waits_for_the_end_of_the_last_one()
    {
        await using var node = new TestNode();
        node.Manager.Send(complete: true, [TestNode.Assign(1, TaskState.Ready)]);
        await UntilAsync(node, status => status.State == TaskState.Ready);

        Assert.Throws<ContainerConflictException>(() => node.Host.Containers.Replicas.AdmitClientStart(node.ContainerOf(1)));
        await Assert.ThrowsAsync<ContainerConflictException>(() => RestartAsync(node, node.ContainerOf(1)));
        await RunAsync(node);
    }

    [Fact]
    public async Task A_task_gets_new_limits_but_neither_a_restart_policy_nor_a_name()
    {
        await using var node = new TestNode();
        var (id, containers) = (await RunAsync(node), node.Host.Containers);

        await containers.UpdateAsync(id, new() { CpuShares = 512, RestartPolicy = new() { Name = "no" } }, Stop);

        var always = new ContainerUpdateRequest { RestartPolicy = new() { Name = "always" } };
        await Assert.ThrowsAsync<ContainerConflictException>(() => containers.UpdateAsync(id, always, Stop));
        await Assert.ThrowsAsync<ContainerConflictException>(() => containers.RenameAsync(id, "other", Stop));
    }

    [Fact]
    public async Task A_container_with_the_labels_of_a_task_from_its_image_is_an_ordinary_one()
    {
        await using var node = new TestNode();
        var containers = node.Host.Containers;
        var labels = containers.TryFind(await RunAsync(node))!.Container.Config.Labels;
        var id = (await containers.CreateAsync(new() { Image = "app:1", Labels = labels }, "copy", Stop)).Id;

        Assert.True(await containers.StartAsync(containers.Replicas.AdmitClientStart(id), Stop));
        await containers.KillAsync(id, null, Stop);
        Assert.True(await containers.StartAsync(id, Stop));
    }

    [Theory]
    [InlineData("nothing", true)]
    [InlineData("its task has ended", false)]
    [InlineData("it was renamed", false)]
    public async Task A_new_daemon_kills_only_a_container_that_an_earlier_release_has_left_without_its_task(string history, bool stays)
    {
        var node = new TestNode();
        var id = await RunAsync(node);
        await node.StopDaemonAsync();
        if (history == "its task has ended")
            Edit(Path.Combine(node.Host.Root, "agent", "task1.json"), "\"State\":\"running\"", "\"State\":\"failed\"");
        if (history == "it was renamed")
            EditContainer(node, id, stored => stored with { Name = "other" });

        await using var again = new TestNode(node.Host);
        again.Manager.Send(complete: true, [TestNode.Assign(1)]);

        await UntilAsync(again, status => status.State == (stays ? TaskState.Running : TaskState.Failed));
        var state = again.Host.Containers.TryFind(id)!.State;
        Assert.Equal(stays ? (ContainerStatus.Running, 0) : (ContainerStatus.Exited, 137), (state.Status, state.ExitCode));
    }

    [Fact]
    public async Task A_restart_policy_that_an_earlier_release_has_stored_restarts_no_task()
    {
        var node = new TestNode();
        var id = await RunAsync(node);
        await node.StopDaemonAsync();
        var always = new ContainerRestartPolicy { Name = "always" };
        EditContainer(node, id, stored => stored with { HostConfig = stored.HostConfig with { RestartPolicy = always } });
        await using var again = new TestNode(node.Host);
        again.Manager.Send(complete: true, [TestNode.Assign(1)]);
        await UntilAsync(again, status => status.State == TaskState.Running);

        again.Host.Runtime.Exit(id, 1);

        await UntilAsync(again, status => status.State == TaskState.Failed);
        Assert.Equal(ContainerStatus.Exited, again.Host.Containers.TryFind(id)!.State.Status);
    }

    [Fact]
    public async Task A_restart_policy_starts_no_renamed_container_once_its_task_has_ended()
    {
        var node = new TestNode();
        var id = await RunAsync(node);
        await node.StopDaemonAsync();
        var always = new ContainerRestartPolicy { Name = "always" };
        EditContainer(node, id, stored => stored with { Name = "other", HostConfig = stored.HostConfig with { RestartPolicy = always } });
        var upgraded = new TestNode(node.Host);
        upgraded.Manager.Send(complete: true, [TestNode.Assign(1)]);
        await UntilAsync(upgraded, status => status.State == TaskState.Failed);
        await upgraded.StopDaemonAsync();

        await using var again = new TestNode(node.Host);
        again.Manager.Send(complete: true, [TestNode.Assign(1)]);

        await UntilAsync(again, status => status.State == TaskState.Failed);
        await again.Host.Containers.SettledAsync(id, Stop);
        var state = again.Host.Containers.TryFind(id)!.State;
        Assert.Equal((ContainerStatus.Exited, 0), (state.Status, state.RestartCount));
    }

    [Fact]
    public async Task A_container_that_has_only_inherited_the_labels_of_a_task_is_no_stray()
    {
        await using var node = new TestNode();
        var id = await RunAsync(node);
        var config = node.Host.Containers.TryFind(id)!.Container.Config;
        var copy = await node.Host.Containers.CreateAsync(
            new() { Image = config.Image, Cmd = ["sleep"], Labels = config.Labels }, "copy", Stop);

        node.Manager.Send(complete: true, []);
        await FakeHost.UntilAsync(() => node.Host.Containers.TryFind(id) is null, "the task's container is removed");
        node.Manager.Send(complete: true, []);
        node.Manager.Send(complete: false, [TestNode.Assign(2)]);
        await FakeHost.UntilAsync(() => node.Manager.Last.ContainsKey(TestNode.Id(2)), "the later message is handled");

        Assert.NotNull(node.Host.Containers.TryFind(copy.Id));
    }

    private static async Task<string> RunAsync(TestNode node)
    {
        node.Manager.Send(complete: true, [TestNode.Assign(1)]);
        await UntilAsync(node, status => status.State == TaskState.Running);
        return node.ContainerOf(1);
    }

    private static async Task RestartAsync(TestNode node, string id) =>
        await node.Host.Containers.RestartAsync(node.Host.Containers.Replicas.AdmitClientStart(id), null, null, Stop);

    /// <summary>The program ignores the signal, so the restart waits.</summary>
    private static async Task<Task> BeginRestartAsync(TestNode node, string id, CancellationToken stop)
    {
        node.Host.Runtime.Ignored.Add(15);
        var restart = node.Host.Containers.RestartAsync(id, Timeout.InfiniteTimeSpan, null, stop);
        await FakeHost.UntilAsync(() => node.Host.Containers.TryFind(id)!.State.StoppedByUser, "the signal is sent");
        return restart;
    }

    private static void EditContainer(TestNode node, string id, Func<StoredContainer, StoredContainer> change)
    {
        var directory = DirectoryOf(node, id);
        directory.Write(change(directory.ReadContainer()!));
    }

    private static ContainerDirectory DirectoryOf(TestNode node, string id) =>
        new(Path.GetDirectoryName(Path.GetDirectoryName(node.Host.Runtime.Requests[id].Root.Upper))!, id);

    private static void Edit(string file, string text, string replacement)
    {
        Assert.Contains(text, File.ReadAllText(file), StringComparison.Ordinal);
        File.WriteAllText(file, File.ReadAllText(file).Replace(text, replacement, StringComparison.Ordinal));
    }

    private static Task UntilAsync(TestNode node, Func<ServiceTaskStatus, bool> holds) => FakeHost.UntilAsync(
        () => node.Manager.Last.GetValueOrDefault(TestNode.Id(1)) is { } last && holds(last), "the task has the expected status");
}
