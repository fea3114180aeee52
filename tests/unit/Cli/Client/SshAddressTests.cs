using Orchestrator.Cli.Client.Ssh;
using Orchestrator.Cli.Client;

namespace Orchestrator.Tests.Unit.Cli.Client;

public sealed class SshAddressTests
{
    [Fact]
    public void The_host_comes_after_all_options() => Assert.Equal(
        ["-T", "-l", "me", "-p", "2222", "--", "box.example"], SshAddress.Parse("ssh://me@box.example:2222/run/a.sock")!.Login.TakeLast(7));

    [Fact]
    public void The_remote_commands_have_nothing_that_fish_or_csh_reads_in_single_quotes()
    {
        Assert.DoesNotMatch(@"[\\\n]|![^ =]", RemoteCommands.DialDaemon(socket: null) + RemoteCommands.RootShell("marker"));
        Assert.EndsWith(" sh '/run/it'\\''s.sock'", RemoteCommands.DialDaemon("/run/it's.sock"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ssh://")]
    [InlineData("ssh://me:secret@box")]
    [InlineData("ssh://box?x=1")]
    public void An_invalid_address_is_refused(string text) => Assert.Null(SshAddress.Parse(text));
}
