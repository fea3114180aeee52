using System.Text.Json.Nodes;
using Orchestrator.Shared.Backups;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Worker.Volumes.Backups;

namespace Orchestrator.Tests.Unit.Worker.Volumes.Backups;

public sealed class SnapshotOrderTests
{
    [Theory]
    [InlineData(1, 2, 3)]
    [InlineData(60, 2, 3)]
    [InlineData(10, 11, 1)]
    public void The_latest_snapshot_is_the_one_that_was_made_last_even_with_a_wrong_clock(int first, int second, int third)
    {
        var (repository, known) = (new JsonArray(), new List<BackupSnapshot>());
        foreach (var day in new[] { first, second, third })
        {
            var time = DateTimeOffset.UnixEpoch.AddDays(day);
            var snapshot = new BackupSnapshot { Id = $"{day}", History = "h", Time = time, SortedAt = BackupWriter.SortAfter(known, time) };
            var tags = new JsonArray([.. ResticOutput.Tags(snapshot).Split(',').Select(tag => (JsonNode?)tag)]);
            repository.Add((JsonNode)new JsonObject { ["id"] = snapshot.Id, ["time"] = $"{time:O}", ["hostname"] = "v", ["tags"] = tags });
            known = ResticOutput.ReadSnapshots(repository.ToJsonString());

            Assert.Equal(snapshot.Id, known[^1].Id);
            Assert.Equal(snapshot.Id, SnapshotChoice.Make(known, SnapshotChoice.Latest, null).Snapshot?.Id);
        }
    }

    [Theory]
    [InlineData("set=0123456789ab", "0123456789ab")]
    [InlineData("node=host1", null)]
    public void A_snapshot_has_a_set_if_it_has_that_tag(string tag, string? set)
    {
        var output = $$"""[{"id":"a1","time":"2026-03-01T12:00:00Z","hostname":"data","tags":["orch","{{tag}}"]}]""";
        Assert.Equal(set, Assert.Single(ResticOutput.ReadSnapshots(output)).Set);
    }
}
