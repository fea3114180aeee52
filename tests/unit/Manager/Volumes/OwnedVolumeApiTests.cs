using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Tests.Unit.Manager.Api;

namespace Orchestrator.Tests.Unit.Manager.Volumes;

/// <summary>The routes below <c>/orch/volumes</c>. The service <c>db</c> has the volume <c>data</c> on host-1.</summary>
public sealed class OwnedVolumeApiTests : AppliedApiScene
{
    private const string From = """ "From":{"To":"/backups","Password":"password"} """;

    public OwnedVolumeApiTests()
    {
        Scene.Create(With(Scene.Spec("db"), c => c with { Mounts = [new() { Type = "volume", Source = "data", Target = "/d" }] }));
        Scene.Do(new CreateSecret("secret", new() { Name = "password", Data = [1] }) { At = Scene.Now });
        Converge();
    }

    [Fact]
    public async Task A_volume_is_listed_with_the_names_of_its_node_and_its_service()
    {
        var listed = Assert.Single(await GetAsync<IReadOnlyList<VolumeOverview>>("/orch/volumes"));
        Assert.Equal(["db", "host-1"], listed.Names.Values.Order(StringComparer.Ordinal));
        Assert.Equal(Json(listed), Json(await GetAsync<VolumeOverview>("/orch/volumes/data")));
    }

    [Fact]
    public async Task A_move_responds_with_the_record_that_has_the_request()
    {
        var move = (await PostAsync("data/move", """{"Node":"host-2","BytesPerSecond":5}""")).Move!;
        Assert.Equal((new NodeId("node-2"), 5L, true), (move.Target, move.BytesPerSecond, move.IsRequested));
    }

    [Fact]
    public async Task A_restore_replaces_the_data_of_a_known_volume_and_makes_the_record_of_an_unknown_one()
    {
        Assert.Equal("0af1", (await PostAsync("data/restore", $$"""{"Snapshot":"0af1",{{From}}}""")).Reset!.Origin.Snapshot);
        var made = await PostAsync("new/restore", $$"""{"Node":"host-2",{{From}}}""");
        Assert.Equal((new NodeId("node-2"), "latest"), (made.Primary, made.Origin.Snapshot));
    }

    [Theory]
    [InlineData("GET", "none", null, 404, "volume none not found")]
    [InlineData("POST", "none/move", """{"Node":"host-2"}""", 404, "volume none not found")]
    [InlineData("POST", "data/move", """{"Node":"host-9"}""", 404, "host-9")]
    [InlineData("POST", "data/move", """{"Node":""}""", 400, "Node")]
    [InlineData("POST", "data/move", """{"Node":"host-2","BytesPerSecond":-1}""", 400, "BytesPerSecond")]
    [InlineData("POST", "data/move", """{"Node":"host-2","Rate":1}""", 400, "Rate")]
    [InlineData("POST", "data/abandon", null, 409, "nothing to abandon")]
    [InlineData("POST", "data/backup", null, 409, "no backup setting")]
    [InlineData("POST", "data/restore", "{}", 409, "must name the repository")]
    [InlineData("POST", "data/restore", """{"Snapshot":"--help"}""", 400, "Snapshot")]
    [InlineData("POST", ".owned/restore", "{" + From + "}", 400, "begins with a letter")]
    public async Task A_wrong_request_is_refused_with_the_reason(string method, string path, string? body, int status, string why)
    {
        var before = State.Volumes;
        var call = await SendAsync(method, $"/orch/volumes/{path}", body);
        Assert.Contains(why, call.Text, StringComparison.Ordinal);
        Assert.Equal(status, call.Status);
        Assert.Same(before, State.Volumes);
    }

    private async Task<OwnedVolume> PostAsync(string path, string body) =>
        ModelJson.Read<VolumeOverview>((await SucceedAsync("POST", $"/orch/volumes/{path}", body)).Bytes).Volume;
}
