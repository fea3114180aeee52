using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Tests.Unit.Worker.Images.Registry;

public sealed class RegistryPlanTests
{
    [Theory]
    [InlineData("docker.io", "https://registry-1.docker.io/ verified")]
    [InlineData("registry.lab:5000", "https://registry.lab:5000/ verified")]
    [InlineData("localhost:5000", "https://localhost:5000/", "http://localhost:5000/")]
    [InlineData("127.0.0.9", "https://127.0.0.9/", "http://127.0.0.9/")]
    [InlineData("[::1]:5000", "https://[::1]:5000/", "http://[::1]:5000/")]
    [InlineData("named.lab", "https://named.lab/", "http://named.lab/")]
    [InlineData("named.lab:5000", "https://named.lab:5000/", "http://named.lab:5000/")]
    [InlineData("port.lab:7", "https://port.lab:7/", "http://port.lab:7/")]
    [InlineData("port.lab:8", "https://port.lab:8/ verified")]
    [InlineData("10.1.2.3:5000", "https://10.1.2.3:5000/", "http://10.1.2.3:5000/")]
    [InlineData("11.1.2.3:5000", "https://11.1.2.3:5000/ verified")]
    public void Only_this_host_and_insecure_registries_may_do_without_a_certificate(string registry, params string[] asked)
    {
        var options = new RegistryOptions { Insecure = ["named.lab", "port.lab:7", "10.0.0.0/8"] };
        Assert.Equal(asked, RegistryPlan.ForPull(registry, options).Select(Words));
    }

    [Fact]
    public void Mirrors_come_first_and_are_asked_for_the_hubs_images_alone()
    {
        var options = new RegistryOptions { Mirrors = ["http://127.0.0.1:5000", "https://mirror.lab/hub"] };
        Assert.Equal(
            ["http://127.0.0.1:5000/", "https://mirror.lab/hub/ verified", "https://registry-1.docker.io/ verified"],
            RegistryPlan.ForPull("docker.io", options).Select(Words));
        Assert.Equal(["https://registry-1.docker.io/ verified"], RegistryPlan.Own("docker.io", options).Select(Words));
        Assert.Equal(["https://other.lab/ verified"], RegistryPlan.ForPull("other.lab", options).Select(Words));
    }

    [Theory]
    [InlineData("https://mirror.lab", true)]
    [InlineData("http://mirror.lab:5000/hub", true)]
    [InlineData("mirror.lab", false)]
    [InlineData("ftp://mirror.lab", false)]
    [InlineData("https://ann:secret@mirror.lab", false)]
    public void A_mirror_is_an_address_without_credentials(string mirror, bool right) =>
        Assert.Equal(right, RegistryPlan.CheckMirror(mirror) is null);

    [Theory]
    [InlineData("registry.lab", true)]
    [InlineData("registry.lab:5000", true)]
    [InlineData("10.0.0.0/8", true)]
    [InlineData("http://registry.lab", false)]
    [InlineData("registry.lab/path", false)]
    public void An_insecure_registry_is_a_host_or_a_range(string entry, bool right) =>
        Assert.Equal(right, RegistryPlan.CheckInsecure(entry) is null);

    private static string Words(RegistryEndpoint endpoint) => endpoint.Address + (endpoint.Verified ? " verified" : "");
}
