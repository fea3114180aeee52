namespace Orchestrator.Tests.Unit.Manager.Raft;

public sealed class ScriptTests
{
    private static readonly string Folder = Checkout.At("tests/unit/Manager/Raft/Scripts");

    public static TheoryData<string> Names =>
        [.. Directory.GetFiles(Folder, "*.txt").Select(f => Path.GetFileNameWithoutExtension(f)).Order()];

    [Theory]
    [MemberData(nameof(Names))]
    public void The_transcript_is_as_written(string name)
    {
        var path = Path.Combine(Folder, name + ".txt");
        var written = File.ReadAllText(path);
        var actual = ScriptRunner.Play(written);
        if (Environment.GetEnvironmentVariable("WRITE_GOLDEN") == "1")
            File.WriteAllText(path, actual);
        else
            Assert.Equal(written, actual);
    }
}
