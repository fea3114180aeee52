using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Cli.Commands.Backups;

public sealed class VolumeRestoreTests
{
    private const string Snapshots = """
        {"Repository":"sftp:storage:/b","NodeID":"n1","Hostname":"host1","Snapshots":[{"ID":"c1792a09c1792a09","Volume":"data"}]}
        """;

    [Theory]
    [InlineData("n1", "host1 keeps the previous data as volume data.diverged-1.")]
    [InlineData("n2", "Its previous data, if any, is kept under another name")]
    public async Task A_restore_waits_for_the_name_of_the_former_data_only_on_its_own_node(string node, string expected)
    {
        await using var engine = await FakeEngine.StartAsync();
        var reads = 0;
        engine.On("GET /orch/volumes/data/snapshots", Snapshots)
            .On("POST /orch/volumes/data/restore", (http, _) => http.Response.Body.WriteAsync(Restored(node, isNamed: false)).AsTask())
            .On("GET /orch/volumes/data", (http, _) => http.Response.Body.WriteAsync(Restored(node, isNamed: ++reads > 2)).AsTask());

        var ran = await engine.RunAsync("volume", "restore", "data", "c1792a09");

        Assert.True(ran.Code == 0, ran.Error);
        Assert.Contains($"Volume data is restored.\n{expected}", ran.Out, StringComparison.Ordinal);
    }

    private static byte[] Restored(string node, bool isNamed) => ModelJson.Write(new VolumeOverview
    {
        Names = new Dictionary<string, string> { ["n1"] = "host1", ["n2"] = "host2" },
        Volume = new()
        {
            Name = "data", Id = "id", Epoch = 2, Primary = new("n1"), Origin = new() { Kind = VolumeOriginKind.Restore },
            Status = new() { ActiveEpoch = 2 },
            FormerCopies =
            [
                new() { Node = new(node), Epoch = 1, Kind = FormerCopyKind.Diverged, KeptAs = isNamed ? "data.diverged-1" : null },
            ],
        },
    });
}
