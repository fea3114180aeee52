using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Plan;

public sealed class ContainerDefaultsTests
{
    private static readonly ContainerDefaults Operators = new()
    {
        Dns = ["192.0.2.53"], DnsSearch = ["example"], Init = true, NoNewPrivileges = true,
    };

    [Fact]
    public void A_container_without_own_settings_gets_the_operators()
    {
        var host = Operators.Fill(new() { SecurityOpt = ["seccomp=unconfined"] });
        Assert.Equal(["192.0.2.53"], host.Dns);
        Assert.Equal(["example"], host.DnsSearch);
        Assert.Null(host.Init);
        Assert.True(Operators.ForStart(host).Init);
        Assert.Equal(["seccomp=unconfined", "no-new-privileges"], host.SecurityOpt);
    }

    [Fact]
    public void A_containers_own_settings_win()
    {
        var own = new HostConfig { Dns = ["192.0.2.1"], DnsSearch = ["."], Init = false, SecurityOpt = ["no-new-privileges=false"] };
        var host = Operators.ForStart(Operators.Fill(own));
        Assert.Equal((own.Dns, own.DnsSearch, own.Init, own.SecurityOpt), (host.Dns, host.DnsSearch, host.Init, host.SecurityOpt));
    }
}
