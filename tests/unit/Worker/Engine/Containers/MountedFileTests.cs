using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers;

public sealed class MountedFileTests : IDisposable
{
    private readonly string path = Path.GetTempFileName();

    public void Dispose() => File.Delete(path);

    [Theory]
    [InlineData("")]
    [InlineData("short")]
    [InlineData("longer than the former text")]
    public void A_reader_that_has_the_file_open_sees_exactly_the_new_text(string text)
    {
        MountedFile.Write(path, "the former text");
        using var reader = new StreamReader(new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));

        MountedFile.Write(path, text);

        Assert.Equal(text, reader.ReadToEnd());
    }
}
