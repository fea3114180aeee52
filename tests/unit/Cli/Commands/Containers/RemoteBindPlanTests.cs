using Orchestrator.Cli.Commands.Containers.Creation;

namespace Orchestrator.Tests.Unit.Cli.Commands.Containers;

public sealed class RemoteBindPlanTests
{
    [Theory]
    [InlineData("/home/ann/shop:/from", "/home/ann/shop", true)]
    [InlineData("/home/ann/shop/data:/from:ro", "/home/ann/shop", true)]
    [InlineData(@"C:\shop\data:/from", @"C:\shop", true)]
    [InlineData("/home/ann/shopping:/from", "/home/ann/shop", false)]
    [InlineData("/var/run/docker.sock:/var/run/docker.sock", "/", false)]
    [InlineData("data:/data", "/home/ann/shop", false)]
    public void Only_a_mount_of_the_users_folder_gets_the_warning(string bind, string folder, bool isWarned) => Assert.Equal(
        isWarned, RemoteBindPlan.Find(new() { Binds = [bind] }, folder).Any(line => line.Contains("volume cp", StringComparison.Ordinal)));
}
