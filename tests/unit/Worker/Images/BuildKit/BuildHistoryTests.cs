using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Orchestrator.Worker.Images.BuildKit;
using Orchestrator.Worker.Images.BuildKit.Messages;

namespace Orchestrator.Tests.Unit.Worker.Images.BuildKit;

public sealed class BuildHistoryTests : IDisposable
{
    private readonly string root = Directory.CreateTempSubdirectory("orch-history-").FullName;

    [Fact]
    public void A_build_is_there_after_a_restart_with_its_output()
    {
        new BuildHistory(root).Add(Build("../b1", 1), [LogStatus("one\n"), LogStatus("two\n")]);
        var history = new BuildHistory(root);
        Assert.Equal(["../b1"], history.All.Select(r => r.Ref));
        Assert.Equal("one\ntwo\n", string.Concat(history.LogOf("../b1")!.SelectMany(p => p.Logs).Select(l => l.Text.ToStringUtf8())));
        Assert.True(history.Delete("../b1"));
        Assert.False(history.Delete("../b1"));
        Assert.Null(history.LogOf("../b1"));
        Assert.Empty(Directory.GetFiles(root));
    }

    [Fact]
    public void The_oldest_go_first_unless_they_are_pinned()
    {
        var history = new BuildHistory(root);
        history.Add(Build("pinned", 0), []);
        Assert.True(history.Pin("pinned", isPinned: true));
        for (var i = 1; i <= 51; i++)
            history.Add(Build($"b{i}", i), []);
        Assert.Equal(51, history.All.Count());
        Assert.Equal(("b51", "b2", "pinned"), (history.All.First().Ref, history.All.ElementAt(49).Ref, history.All.Last().Ref));
    }

    [Fact]
    public void A_damaged_record_is_left_out()
    {
        new BuildHistory(root).Add(Build("b1", 1), []);
        File.WriteAllText(Directory.GetFiles(root, "*.build").Single(), "\u0001 no record");
        Assert.Empty(new BuildHistory(root).All);
        Assert.Empty(Directory.GetFiles(root));
    }

    public void Dispose() => Directory.Delete(root, recursive: true);

    private static HistoryRecord Build(string name, int minute) =>
        new() { Ref = name, Created = DateTimeOffset.UnixEpoch.AddMinutes(minute).ToTimestamp() };

    private static StatusResponse LogStatus(string text) => new() { Logs = { new VertexLog { Text = ByteString.CopyFromUtf8(text) } } };
}
