namespace Orchestrator.Tests.Unit.Cli.Commands;

public sealed class EndlessInputTests
{
    [Theory]
    [InlineData("create --env-file /dev/zero busybox", "4 MiB")]
    [InlineData("create --label-file /dev/zero busybox", "4 MiB")]
    [InlineData("create --security-opt seccomp=/dev/zero busybox", "16 MiB")]
    [InlineData("service create --security-opt seccomp=/dev/zero busybox", "16 MiB")]
    [InlineData("secret create name /dev/zero", "16 MiB")]
    [InlineData("build --file /dev/zero /proc", "16 MiB")]
    public async Task A_file_without_end_is_refused_with_its_limit(string command, string limit)
    {
        var ran = await Run.OrchAsync(["-H", "unix:///nowhere", .. command.Split(' ')], "/");
        Assert.Contains($"is longer than {limit}", ran.Error, StringComparison.Ordinal);
    }
}
