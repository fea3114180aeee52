using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Volumes;

namespace Orchestrator.Tests.Unit.Cli.Commands.Volumes;

/// <summary>Owned volumes as a manager on the node <c>one</c> reports them.</summary>
internal static class OwnedVolumeSamples
{
    internal const string Host = """{"Name":"one","Swarm":{"NodeID":"n1"}}""";

    /// <summary>The volume of the slot <c>db.1</c>, on the node <c>two</c>.</summary>
    internal static OwnedVolume Data { get; } = new()
    {
        Name = "data", Id = "v1", Epoch = 1, Primary = new("n2"), Origin = new() { Kind = VolumeOriginKind.Existing },
        Users = [new(new("s"), 1)], Status = new() { ActiveEpoch = 1, SizeBytes = 2_000_000 },
    };

    internal static OwnedVolume Moving(long copied = 500_000, string? error = null) => Data with
    {
        Move = new() { Number = 1, Target = new("n1") },
        Status = Data.Status with { Move = new() { Number = 1, CopiedBytes = copied, TotalBytes = 2_000_000, Error = error } },
    };

    /// <summary>The second epoch, on the node <c>one</c>.</summary>
    internal static OwnedVolume Next(VolumeOriginKind origin) => Data with
    {
        Epoch = 2, Primary = new("n1"), Origin = new() { Kind = origin },
        Status = new() { ActiveEpoch = 2, BeganEmpty = origin is VolumeOriginKind.Existing or VolumeOriginKind.Empty },
    };

    internal static VolumeOverview Shown(this OwnedVolume volume, params string[] problems) => new()
    {
        Volume = volume, Problems = problems,
        Names = new Dictionary<string, string>(StringComparer.Ordinal) { ["n1"] = "one", ["n2"] = "two", ["s"] = "db" },
    };

    internal static string Json(VolumeOverview volume) => Encoding.UTF8.GetString(ModelJson.Write(volume));

    internal static FakeEngine OnVolumes(this FakeEngine engine, params VolumeOverview[] volumes) =>
        engine.On("GET /orch/volumes", $"[{string.Join(',', volumes.Select(Json))}]").On("GET /info", Host);

    /// <summary>Responds with one state after the other, and then stays at the last.</summary>
    internal static FakeEngine OnData(this FakeEngine engine, params VolumeOverview[] states)
    {
        var asked = 0;
        return engine.On(
            "GET /orch/volumes/data", (http, _) => http.Response.WriteAsync(Json(states[Math.Min(asked++, states.Length - 1)])));
    }
}
