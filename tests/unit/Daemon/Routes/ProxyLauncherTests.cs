using Orchestrator.Daemon.Routes;

namespace Orchestrator.Tests.Unit.Daemon.Routes;

public sealed class ProxyLauncherTests
{
    [Theory]
    [InlineData("/usr/lib/x86_64-linux-gnu/libssl.so.3 (deleted)", true)]
    [InlineData("/usr/lib/x86_64-linux-gnu/libssl.so.3", false)]
    [InlineData("/memfd:doublemapper (deleted)", false)]
    [InlineData("/opt/a.software/orch (deleted)", false)]
    public void Only_a_replaced_library_makes_a_proxy_outdated(string file, bool isOutdated) =>
        Assert.Equal(
            isOutdated, ProxyLauncher.MapsDeletedLibrary($"7f00-7f01 r-xp 00000000 fe:00 42    {file}\n7f01-7f02 rw-p 00000000 00:00 0\n"));
}
