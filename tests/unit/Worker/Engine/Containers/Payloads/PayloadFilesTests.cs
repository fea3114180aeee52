using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Payloads;

namespace Orchestrator.Tests.Unit.Worker.Engine.Containers.Payloads;

public sealed class PayloadFilesTests
{
    [Fact]
    public void A_container_waits_for_exactly_the_secrets_that_it_was_created_with()
    {
        var container = Container("/run/secrets/key");
        var given = new PayloadFiles("/nowhere", files: null);
        var refused = Assert.Throws<IOException>(() => given.Make(container));
        Assert.StartsWith("its secrets and configs (/run/secrets/key) are not available yet", refused.Message, StringComparison.Ordinal);

        given.Set(new ContainerFiles([new ContainerFile("/run/secrets/other", 0, 0, 0x100, default)]));
        Assert.Throws<IOException>(() => given.Make(container));
        Assert.Empty(given.Make(Container()).Mounts);
    }

    private static StoredContainer Container(params string[] targets) => new()
    {
        Id = "c1", Name = "web", Created = DateTimeOffset.UnixEpoch, ImageId = "sha256:1", Config = new ContainerConfig { Image = "app:1" },
        HostConfig = new HostConfig(),
        MemoryFiles = targets,
    };
}
