using Orchestrator.Cli.Commands;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>The fields of a host's engine and of a new cluster. The simulation's <c>WrongFlagTests</c> has the managers' own.</summary>
public sealed class FlagLocatorTests
{
    [Theory]
    [InlineData("swarm init --data-path-port 1", "POST /swarm/init", "DataPathPort", "--data-path-port: ")]
    [InlineData("swarm init --default-addr-pool-mask-length 31", "POST /swarm/init", "SubnetSize", "--default-addr-pool-mask-length: ")]
    [InlineData("swarm init --encrypt --encrypt-port 4789", "POST /swarm/init", "Spec.WireGuard.Port", "--encrypt-port: ")]
    [InlineData("swarm init", "POST /swarm/init", "AdvertiseAddr", "--advertise-addr: ")]
    [InlineData("swarm init", "POST /swarm/init", "Spec.OfALaterRelease.Field[2]", "")]
    [InlineData("swarm join --token x localhost:1", "POST /swarm/join", "JoinToken", "--token: ")]
    [InlineData("volume create -o x=y data", "POST /volumes/create", "DriverOpts", "--opt: ")]
    [InlineData("volume create a/b", "POST /volumes/create", "Name", "")]
    [InlineData("network create -o com.example=1 front", "POST /networks/create", "Options.com.example", "--opt com.example: ")]
    [InlineData("run -m 1k busybox", "POST /containers/create", "HostConfig.Memory", "--memory: ")]
    [InlineData("run -v a:/b busybox", "POST /containers/create", "HostConfig.Mounts", "--volume: ")]
    [InlineData("run --log-driver x --log-opt a=b a", "POST /containers/create", "HostConfig.LogConfig", "--log-driver or --log-opt: ")]
    public async Task A_problem_names_the_flag_and_never_the_field(string command, string route, string field, string shown)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On(route, $$"""{"message":"{{field}}: wrong","Problems":[{"Where":"{{field}}","Message":"wrong"}]}""", 400);
        Assert.Equal($"{shown}wrong\n", (await engine.RunAsync(command.Split(' '))).Error);
    }

    [Theory]
    [InlineData("services.Shop_my.api.TaskTemplate.ContainerSpec.Mounts", "services.Shop_my.api")]
    [InlineData("Compose.yml:3:5", "Compose.yml:3:5")]
    [InlineData("stack.yml", "stack.yml")]
    [InlineData("service web", "service web")]
    [InlineData("force", "")]
    public void An_object_or_a_place_in_a_file_stays(string where, string shown) =>
        Assert.Equal(shown, FlagLocator.Locate(new(where, "wrong"), typed: null).Where);
}
