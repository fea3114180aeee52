using Orchestrator.Manager.Api;
using Orchestrator.Manager.Deploys.Changes;
using Orchestrator.Manager.ProjectFiles.Api;
using Orchestrator.Manager.Rebalancing;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Images;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Manager.Volumes.State;
using Orchestrator.Manager.WhatIf;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Volumes;
using Orchestrator.Tests.Unit.Manager.Problems;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

/// <summary>The lists and messages about the mounts of the stack <c>app</c>, whose volumes begin on node 3.</summary>
public sealed class MountDisplayTests
{
    private static readonly NodeId Home = new("node-3");
    private static readonly Mount Bind = new() { Type = "bind", Source = "/srv/db", Target = "/db" };
    private static readonly Mount Data = Volume("app_data");
    private static readonly Mount Group = Volume("app_engine-group", (PathMounts.PlacementLabel, PathMounts.GroupPlacement));

    private static readonly Mount Pinned =
        Volume("app_path-srv-db", (PathMounts.PlacementLabel, PathMounts.PathPlacement), (PathMounts.PathLabel, "/srv/db"));

    private readonly ProblemScene scene = new(3);

    private ClusterState State => scene.Scene.State;

    private string? Refusal => OnlyCopyText.Describe(OnlyCopies.DroppedBy(State, Home, new(DataAct.Remove)), "");

    private List<string> Problems =>
        [.. State.Volumes.Values.SelectMany(volume => VolumeProblems.List(State, volume, scene.Scene.Now)).Select(problem => problem.Line)];

    [Fact]
    public async Task The_refusal_to_remove_a_node_keeps_its_reason_apart_from_the_flag()
    {
        Run(Data);
        Report(isWritten: true);
        scene.Lose(Home);

        var call = await scene.SendAsync("DELETE", $"/nodes/{Home}");

        var problems = call.Json.GetProperty(nameof(ApiException.Problems)).EnumerateArray().ToList();
        Assert.Equal((409, 2), (call.Status, problems.Count));
        Assert.Contains("app_data", problems[0].ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("force", problems[0].ToString(), StringComparison.Ordinal);
        Assert.Equal(ChangePlan.ForceMember, problems[1].GetProperty("Member").GetString());
    }

    [Fact]
    public void Each_source_is_listed_with_its_volume_also_after_the_stack_s_removal()
    {
        Run(Data, Bind, Bind with { Source = "/etc/localtime", Target = "/tz", ReadOnly = true }, Pinned, Group);
        Report(isWritten: true);
        Assert.Equal(
            [
                "path|/etc/localtime||||1", "path|/srv/db|app_path-srv-db|||1", "volume|app_data|app_data|7|True|1",
                "group|app_engine-group|app_engine-group|0|False|1",
            ],
            List());

        scene.Do(new RemoveStack("app") { At = scene.Scene.Now });
        scene.Obey();
        Assert.Contains("volume|app_data|app_data|7|True|0", List());
        Assert.Contains("path|/srv/db|app_path-srv-db|||0", List());

        List<string> List() => new MountListPlan(State, "app", volume => new() { Volume = volume }).List()
            .ConvertAll(item => $"{item.Kind}|{item.Source}|{item.Volume}|{item.SizeBytes}|{item.IsWritten}|{item.Users.Count}");
    }

    [Fact]
    public void A_volume_that_the_caller_may_not_see_shows_only_its_name()
    {
        Run(Data);
        Report(isWritten: true);
        var item = Assert.Single(new MountListPlan(State, "app", _ => null).List());
        Assert.True(item is { Volume: "app_data", Owned: null, SizeBytes: null, IsWritten: null });
    }

    [Fact]
    public async Task The_loss_of_a_path_s_node_names_the_path_and_no_group()
    {
        Run(Bind, Group, Pinned);
        var report = await PredictAsync();
        Assert.Equal((WhatIfVerdict.Fails, 0), (report.Verdict, report.Volumes.Count));
        Assert.All(
            report.Findings, finding => Assert.Contains("path /srv/db would be unavailable", finding.Message, StringComparison.Ordinal));

        scene.Lose(Home);
        scene.Obey();
        Assert.StartsWith("the path /srv/db is on node host-3, which is down", Assert.Single(Problems), StringComparison.Ordinal);
        Assert.Contains(scene.Scene.Tasks, task => task.Status.Err?.Contains(Problems[0], StringComparison.Ordinal) == true);
        Assert.Equal("the node has the only up-to-date copy of the path /srv/db. ", Refusal);
    }

    [Theory]
    [InlineData(true, "it has data in volume app_data; --with-data moves it", "app_data")]
    [InlineData(false, "it belongs to a group of services of stack app; --with-data moves it", "")]
    public void A_rebalancing_names_no_placement_volume(bool hasData, string reason, string listed)
    {
        Run(hasData ? [Data, Group] : [Group]);
        var task = scene.Scene.Tasks.Single();
        var blocker = MoveRules.Check(new(State, State.Services[task.ServiceId], scene.Scene.Now, scene.Scene.Ids), task, withData: false);
        Assert.Equal(reason, blocker?.Reason);
        var move = Assert.Single(RebalanceApi.Show(State, [new() { Volumes = [.. State.Volumes.Keys] }]));
        Assert.Equal(listed, string.Join(' ', move.Volumes));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_a_written_volume_counts_as_lost_with_its_node(bool isWritten)
    {
        Run(Data);
        Report(isWritten);
        Assert.Equal(isWritten ? WhatIfVerdict.Fails : WhatIfVerdict.Survives, (await PredictAsync()).Verdict);
        scene.Lose(Home);
        Assert.Equal((isWritten, isWritten), (Problems.Count > 0, Refusal is not null));
    }

    [Fact]
    public void An_unwritten_volume_begins_again_also_if_its_lost_node_is_removed_first()
    {
        Run(Data);
        Report(isWritten: false);
        scene.Lose(Home);
        scene.Do(new RemoveNode(Home, Force: false) { At = scene.Scene.Now });
        scene.Obey();
        Assert.Contains(scene.Scene.Tasks, task => task.IsServing && task.NodeId != Home);
        Assert.Empty(Problems);
    }

    [Fact]
    public void A_removal_names_the_volumes_of_slots_and_not_their_template()
    {
        Run(Data with { Source = "app_data_{{.Task.Slot}}" });
        var before = State;
        scene.Do(new RemoveStack("app") { At = scene.Scene.Now });
        var loss = Assert.Single(new VolumeLossPlan(before, State).List());
        Assert.StartsWith("no service mounts volume app_data_1:", loss.Line, StringComparison.Ordinal);
    }

    [Fact]
    public void An_image_with_files_is_named_by_its_path_or_else_by_its_stack()
    {
        var (present, former) = (PathMounts.ImageName("app", $"sha256:{1:x64}"), PathMounts.ImageName("app", $"sha256:{2:x64}"));
        Run(Volume("app_conf", (PathMounts.PathLabel, "./conf/"), (PathMounts.FilesLabel, present)));
        Assert.Equal("the files of ./conf in stack app are only on a", ImageNames.DescribeOnlyOn(State, present, "a"));
        Assert.Equal("files of stack app", ImageNames.Describe(State, former));
    }

    private static Mount Volume(string name, params (string Name, string Value)[] labels)
    {
        labels = [.. labels, (VolumeLabels.Data, "follow"), (StackSpec.NamespaceLabel, "app"), (PathMounts.NodeLabel, Home.Value)];
        var options = new VolumeOptions { Labels = labels.ToDictionary(label => label.Name, label => label.Value) };
        var isPlacement = !DataVolumes.IsListed(options.Labels);
        return new() { Type = "volume", Source = name, Target = $"/{name}", VolumeOptions = options, ReadOnly = isPlacement };
    }

    private void Run(params Mount[] mounts)
    {
        scene.Create(Scene.Spec("app_db") with
        {
            Labels = new Dictionary<string, string> { [StackSpec.NamespaceLabel] = "app" },
            TaskTemplate = new() { ContainerSpec = new() { Image = "db:1", Mounts = mounts } },
        });
        scene.Obey();
    }

    private void Report(bool isWritten)
    {
        var volume = State.Volumes["app_data"];
        var status = volume.Status with { IsWritten = isWritten, SizeBytes = 7 };
        NodeVolumeReport report = new(Home, new() { Name = volume.Name, Id = volume.Id, Epoch = volume.Epoch, Status = status });
        scene.Do(new ReportVolumes([report]) { At = scene.Scene.Now });
    }

    private Task<WhatIfReport> PredictAsync()
    {
        var leader = new NodeId("node-1");
        var managers = new ManagersView(leader, leader, [new ManagerMember(new(1), leader, Votes: true, Reachable: true)]);
        return WhatIfRun.PredictAsync(
            new(State, scene.Scene.Now, scene.Scene.Ids), new() { Lost = [Home] }, managers, TestContext.Current.CancellationToken);
    }
}
