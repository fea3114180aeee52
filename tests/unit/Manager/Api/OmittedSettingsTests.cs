using Orchestrator.Shared.Model;
using Orchestrator.Shared.Networking;

namespace Orchestrator.Tests.Unit.Manager.Api;

public sealed class OmittedSettingsTests : AppliedApiScene
{
    [Theory]
    [InlineData("docker", "10.9.0.7")]
    [InlineData("orch", null)]
    public async Task A_fixed_address_stays_when_another_client_leaves_it_out(string client, string? expected)
    {
        Scene.Network("back", "10.9.0.0/24");
        Converge();
        var options = new Dictionary<string, string> { [KeptAddresses.FixedOption] = "10.9.0.7" };
        var (plain, attachment) = (Scene.Spec("dns"), new NetworkAttachmentConfig { Target = "back", DriverOpts = options });
        await CreateAsync(plain with { TaskTemplate = plain.TaskTemplate with { Networks = [attachment] } });

        HostHeader = client;
        await UpdateAsync("dns", _ => Scene.On(plain, "back"));
        Assert.Equal(expected, Stored("dns").Spec.TaskTemplate.Networks[0].DriverOpts.GetValueOrDefault(KeptAddresses.FixedOption));
    }
}
