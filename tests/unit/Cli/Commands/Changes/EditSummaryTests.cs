using Orchestrator.Cli.Commands.Changes;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;

namespace Orchestrator.Tests.Unit.Cli.Commands.Changes;

public sealed class EditSummaryTests
{
    private static readonly string[] Volumes = ["volumes[/init.sql]", "volumes.data", "volumes.wal"];

    [Fact]
    public void A_block_that_all_volumes_get_is_one_edit()
    {
        string[] keys = ["to", "password", "keep.daily", "keep.weekly"];
        var joined = EditSummary.Join(Volumes.SelectMany(volume => keys.Select(key => Added($"{volume}.x-orch.backup.{key}"))));
        Assert.Equal("volumes[/init.sql, data, wal].x-orch.backup.{to, password, keep}", Assert.Single(joined).Key);
    }

    [Fact]
    public void Volumes_share_a_line_only_for_the_same_values()
    {
        var joined = EditSummary.Join(
            Volumes.Select((volume, at) => ChangedSetting.Create($"{volume}.x-orch.copies", "1", at < 2 ? "2" : "3")));
        Assert.Equal(
            ["volumes[/init.sql, data].x-orch.copies 2", "volumes[wal].x-orch.copies 3"], joined.Select(one => $"{one.Key} {one.After}"));
    }

    [Fact]
    public void Other_blocks_other_actions_and_changed_values_keep_their_lines()
    {
        ChangedSetting[] settings =
        [
            ChangedSetting.Create("image", "web:1", "web:2"), Added("environment.A"), Added("environment.B"),
            ChangedSetting.Create("environment.C", StackAction.Removed), ChangedSetting.Create("deploy.replicas", null, "3"),
            Added("x-orch.routes[a.example].compress"), Added("x-orch.routes[a.example].port"), Added("x-orch.schedule"),
        ];
        Assert.Equal(
            [
                "image", "environment.{A, B}", "environment.C", "deploy.replicas", "x-orch.routes[a.example].{compress, port}",
                "x-orch.schedule",
            ],
            EditSummary.Join(settings).Select(one => one.Key));
    }

    [Fact]
    public void A_long_list_of_keys_is_counted() => Assert.Equal(
        "environment.{A, B, C, D, E, F and 2 more}",
        Assert.Single(EditSummary.Join("ABCDEFGH".Select(c => Added($"environment.{c}")))).Key);

    private static ChangedSetting Added(string key) => ChangedSetting.Create(key, StackAction.Created);
}
