using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shared.Http;

/// <summary>The cluster's part of the routes below <c>/volumes</c>. A node that is not a manager knows no cluster volumes.</summary>
public interface IClusterVolumes
{
    Task<IReadOnlyList<Volume>> ListAsync(ApiFilters filters, CancellationToken stop);

    /// <param name="reference">A name or an id.</param>
    Task<Volume?> FindAsync(string reference, CancellationToken stop);

    Task<Volume> CreateAsync(VolumeCreateRequest wanted, ApiRequest request);

    Task UpdateAsync(string reference, ApiRequest request);

    /// <summary>Returns false if there is no such cluster volume.</summary>
    Task<bool> TryRemoveAsync(string reference, ApiRequest request);
}
