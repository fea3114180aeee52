using Orchestrator.Cli.Client;

namespace Orchestrator.Tests.Unit.Cli.Client;

public sealed class SshAddressTests
{
    [Fact]
    public void The_other_host_runs_its_client_on_the_socket_in_the_address()
    {
        var address = SshAddress.Parse("ssh://me@box.example:2222/run/it's.sock")!;
        Assert.Equal(["-o", "ConnectTimeout=30", "-T", "-l", "me", "-p", "2222", "--", "box.example"], address.Arguments.SkipLast(1));
        Assert.Contains("exec orch -H 'unix:///run/it'\\''s.sock' system dial-stdio", address.Arguments[^1], StringComparison.Ordinal);
        Assert.Contains("exec docker system dial-stdio", SshAddress.Parse("ssh://box")!.Arguments[^1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ssh://")]
    [InlineData("ssh://me:secret@box")]
    [InlineData("ssh://box?x=1")]
    public void An_invalid_address_is_refused(string text) => Assert.Null(SshAddress.Parse(text));
}
