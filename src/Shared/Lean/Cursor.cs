using System.Collections;

namespace Orchestrator.Shared.Lean;

/// <summary>Advances and disposes an enumerator for code that all element types share.</summary>
/// <remarks>
/// In a native program, each call site of an interface method caches 64 types. Any further type is resolved again at every call. Shared
/// code passes thousands of types to one <c>MoveNext</c>, and that cost a host with 250 remote tasks a ninth of its CPU time. So this type
/// spreads the enumerators over 16 call sites. The compiler makes a call site for each value type that is a type argument.
/// </remarks>
internal readonly struct Cursor(IEnumerator items) : IDisposable
{
    private static readonly CallSite[] Sites =
    [
        new CallSite<bool>(), new CallSite<char>(), new CallSite<sbyte>(), new CallSite<byte>(), new CallSite<short>(),
        new CallSite<ushort>(), new CallSite<int>(), new CallSite<uint>(), new CallSite<long>(), new CallSite<ulong>(),
        new CallSite<nint>(), new CallSite<nuint>(), new CallSite<float>(), new CallSite<double>(), new CallSite<decimal>(),
        new CallSite<Guid>(),
    ];

    /// <summary>The upper four bits of a multiplicative hash of the type.</summary>
    private readonly CallSite site = Sites[unchecked((uint)Type.GetTypeHandle(items).Value * 2654435761) >> 28];

    internal bool MoveNext() => site.MoveNext(items);

    public void Dispose() => site.Close(items);

    private abstract class CallSite
    {
        internal abstract bool MoveNext(IEnumerator items);

        internal abstract void Close(IEnumerator items);
    }

    private sealed class CallSite<TCopy> : CallSite where TCopy : struct
    {
        internal override bool MoveNext(IEnumerator items) => items.MoveNext();

        internal override void Close(IEnumerator items) => (items as IDisposable)?.Dispose();
    }
}
