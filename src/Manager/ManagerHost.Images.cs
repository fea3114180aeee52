using Orchestrator.Manager.Images;
using Orchestrator.Manager.State.Images;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager;

/// <summary>The calls about images that a request makes on any manager.</summary>
public sealed partial class ManagerHost
{
    /// <inheritdoc cref="DeployPulls.RunAsync"/>
    public Task<IReadOnlyList<string>> PullImagesAsync(ChangeImages change, CancellationToken stop) => options.Images is null
        ? Task.FromResult<IReadOnlyList<string>>([])
        : new DeployPulls(cluster, options.NodeId, OpenImages, options.Time).RunAsync(change, stop);

    /// <inheritdoc cref="ImageCopyWaiter.WaitAsync"/>
    public Task<IReadOnlyList<string>> AwaitImageCopiesAsync(IEnumerable<string> services, INodeImages own, CancellationToken stop) =>
        new ImageCopyWaiter(cluster, options.NodeId, own, options.Time).WaitAsync(services, stop);

    /// <inheritdoc cref="LostImageCheck.FindAsync"/>
    public Task<IReadOnlyList<string>> FindLostImagesAsync(IEnumerable<string> names, CancellationToken stop) => options.Images is null
        ? Task.FromResult<IReadOnlyList<string>>([])
        : new LostImageCheck(cluster.Current, OpenImages).FindAsync(names, stop);

    private INodeImages OpenImages(NodeId node) => options.Images!(cluster.Current, node, peers.Channel(node));
}
