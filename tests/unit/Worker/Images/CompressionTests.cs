using System.Text;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Archives;

namespace Orchestrator.Tests.Unit.Worker.Images;

public sealed class CompressionTests
{
    private const string Xz =
        "fd377a585a000004e6d6b4460200210116000000742fe5a3e0002c00165d00341949ee8def8c68e31d6e2419a7fd289e887c3500000000001ad057f81fb0838c0001322d2fbd29881fb6f37d010000000004595a";

    private const string Bzip2 =
        "425a68393141592653598156fe8900000bd180001040042a649100200022bfd54018840d03436ca1a4a90ea1879564a9f1772453850908156fe890";

    [Theory]
    [InlineData(Xz)]
    [InlineData(Bzip2)]
    [InlineData("68656c6c6f2c20617263686976650a68656c6c6f2c20617263686976650a68656c6c6f2c20617263686976650a")]
    public void Archives_are_read_as_tools_compress_them(string hex)
    {
        using var plain = Compression.OpenForward(new MemoryStream(Convert.FromHexString(hex)), "the archive");
        Assert.Equal("hello, archive\nhello, archive\nhello, archive\n", new StreamReader(plain, Encoding.UTF8).ReadToEnd());
    }

    [Theory]
    [InlineData(Xz)]
    [InlineData(Bzip2)]
    public void Damaged_data_is_refused_by_name(string hex)
    {
        var bytes = Convert.FromHexString(hex);
        bytes[bytes.Length / 2] ^= 0xff;
        using var plain = Compression.OpenForward(new MemoryStream(bytes), "the archive");
        Assert.StartsWith("the archive is damaged: ",
            Assert.Throws<ImageException>(() => new StreamReader(plain, Encoding.UTF8).ReadToEnd()).Message, StringComparison.Ordinal);
    }
}
