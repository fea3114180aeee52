using System.Text;
using Orchestrator.Shared.Streams;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Linux;

public sealed class FileNamesTests
{
    [Fact]
    public void Any_bytes_come_back()
    {
        var random = new SeededRandom(7);
        for (var i = 0; i < 2000; i++)
        {
            byte[] name = [.. Enumerable.Range(0, 1 + random.Below(11)).Select(_ => (byte)random.Below(256))];
            // Half of the names are mostly UTF-8, with something wrong in the middle.
            byte[] bytes = i % 2 == 0 ? name : [.. "ä€"u8, .. name, .. "😀"u8];
            Assert.Equal(bytes, FileNames.Bytes(FileNames.Read(bytes)));
        }
    }

    [Fact]
    public void UTF_8_stays_readable()
    {
        Assert.Equal("größe-😀", FileNames.Read("größe-😀"u8));
        Assert.Equal("gr\udcf6\udcdfe", FileNames.Read(Encoding.Latin1.GetBytes("größe")));
    }
}
