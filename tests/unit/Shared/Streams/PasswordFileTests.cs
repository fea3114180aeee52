using System.Text;
using Orchestrator.Shared.Streams;

namespace Orchestrator.Tests.Unit.Shared.Streams;

public sealed class PasswordFileTests
{
    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void A_file_from_Windows_has_its_password_and_opens_what_the_last_release_sealed_with_it(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        byte[] file = [.. encoding.GetPreamble(), .. encoding.GetBytes("grüne Wiese \r\n")];
        Assert.Equal("grüne Wiese", PasswordFile.Read(file));
        Assert.Equal(["grüne Wiese", "grüne Wiese ", Encoding.UTF8.GetString(file).Trim()], PasswordFile.Candidates(file));
    }

    [Fact]
    public void A_plain_file_has_one_passphrase() => Assert.Equal(["password"], PasswordFile.Candidates("password\n"u8.ToArray()));
}
