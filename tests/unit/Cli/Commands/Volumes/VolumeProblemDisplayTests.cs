using Orchestrator.Cli.Commands.Progress;
using Orchestrator.Cli.Commands.Volumes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Shared.Model.Volumes;
using static Orchestrator.Tests.Unit.Cli.Commands.Volumes.OwnedVolumeSamples;

namespace Orchestrator.Tests.Unit.Cli.Commands.Volumes;

/// <summary>The volumes in a waiting deploy and in <c>service ps</c>.</summary>
public sealed class VolumeProblemDisplayTests
{
    private const string Db = """
        {"ID":"s","Spec":{"Name":"db","Mode":{"Replicated":{"Replicas":1}},
        "TaskTemplate":{"ContainerSpec":{"Image":"db","Mounts":[{"Type":"volume","Source":"data","Target":"/d"}]}}}}
        """;

    private const string Running =
        """{"ID":"t","ServiceID":"s","Slot":1,"Spec":{},"DesiredState":"running","Status":{"State":"running"}}""";

    private readonly FakeVerdicts verdicts = new();
    private readonly ServiceMonitor monitor = new(new(), new(Began: DateTimeOffset.UnixEpoch) { Monitor = TimeSpan.Zero });

    [Fact]
    public void A_deploy_that_waits_for_a_copy_shows_it_and_does_not_give_up()
    {
        At(0, TaskState.Pending, Moving().Shown());
        var progress = At(3600, TaskState.Pending, Moving(copied: 1_000_000).Shown());
        Assert.Equal(VerdictState.Progressing, progress.State);
        Assert.EndsWith("; volume data: copying to one, 1MB of 2MB", progress.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_deploy_names_a_failover_in_one_line()
    {
        VolumeOverview[] volumes =
        [
            new() { Volume = Data, Problems = ["lost", "kept"], HasOnlyFailover = true },
            new() { Volume = Data with { Name = "files" }, Problems = ["lost"], HasOnlyFailover = true },
            new() { Volume = Data with { Name = "logs" }, Problems = ["full"] },
        ];
        Assert.Equal(
            ["WARNING: a failover lost the last writes of data, files. See: orch problems", "WARNING: full"],
            VolumeText.BriefWarnings(volumes));
    }

    [Fact]
    public void A_deploy_fails_when_the_copy_has_failed_for_a_minute()
    {
        var failing = Moving(error: "no space on one").Shown();
        Assert.Equal(VerdictState.Progressing, At(59, TaskState.Ready, failing).State);
        Assert.Equal("db.1: no space on one (orch keeps retrying)", At(60, TaskState.Ready, failing).Reason);
    }

    [Fact]
    public void A_task_on_an_empty_volume_is_no_plain_success_but_that_on_a_new_volume_is()
    {
        var empty = At(0, TaskState.Running, Next(VolumeOriginKind.Existing).Shown("its data is on two"));
        Assert.Equal(("1/1 running, but volume data started EMPTY", true), (empty.Text, empty.HasCaveat));
        var created = Data with { Status = Data.Status with { BeganEmpty = true } };
        Assert.Equal("1/1 running", At(1, TaskState.Running, created.Shown("it has no standby copy")).Text);
    }

    [Theory]
    [InlineData("service", "ps", "db")]
    [InlineData("service", "update", "--quiet", "--force", "db")]
    public async Task Commands_about_a_service_warn_of_its_volumes_and_of_no_others(params string[] command)
    {
        await using var engine = await FakeEngine.StartAsync();
        var service = Db.ReplaceLineEndings("");
        engine.OnVolumes(Data.Shown("the backup fails"), (Data with { Name = "other", Users = [] }).Shown("unrelated"))
            .On("GET /services", $"[{service}]").On("GET /services/db", service).On("GET /services/s", service)
            .On("GET /tasks", $"[{Running}]").On("GET /nodes", "[]").On("POST /services/s/update", "{}")
            .OnWatch($$"""{"Services":[{{service}}],"Tasks":[{{Running}}]}""");
        var ran = await engine.RunAsync(command);
        Assert.Equal((0, "WARNING: the backup fails\n"), (ran.Code, ran.Error));
    }

    private ProgressLine At(int seconds, TaskState state, VolumeOverview volume)
    {
        var service = new Service { Id = new("s"), Spec = new() { Name = "db", Mode = new() { Replicated = new() } } };
        var task = new ServiceTask
        {
            Id = new("t"), ServiceId = service.Id, Slot = 1, Spec = new(), DesiredState = TaskState.Running,
            Status = state == TaskState.Running ? new() { State = state }
                : VolumeText.Error(volume.Volume) is { } error ? new() { State = state, Err = error, Cause = "TaskVolumeFailing" }
                : new() { State = state, Err = "waits for its volume", Cause = "TaskAwaitsCopy" },
        };
        var scope = new ChangeScope(Began: DateTimeOffset.UnixEpoch) { Monitor = TimeSpan.Zero };
        service = verdicts.AddTo(service, [task], scope, scope.Began.AddSeconds(seconds));
        return monitor.Evaluate([service], [task], [volume], TimeSpan.FromSeconds(seconds)).Single();
    }
}
