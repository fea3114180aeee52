using System.Collections;

namespace Orchestrator.Shared.Lean;

/// <summary>Advances and disposes an enumerator for code that all element types share.</summary>
/// <remarks>
/// In a native program, each call site of an interface method caches 64 types. Any further type is resolved again at every call. Shared
/// code passes thousands of types to one <c>MoveNext</c>, and that cost a host with 250 remote tasks a ninth of its CPU time. So this type
/// spreads the enumerators over 64 call sites. The compiler makes a call site for each pair of value types that are type arguments.
/// </remarks>
internal readonly struct Cursor(IEnumerator items) : IDisposable
{
    private static readonly CallSite[] Sites =
    [
        .. Row<sbyte>(), .. Row<byte>(), .. Row<short>(), .. Row<ushort>(), .. Row<int>(), .. Row<uint>(), .. Row<long>(), .. Row<ulong>(),
    ];

    /// <summary>The upper six bits of a multiplicative hash of the type.</summary>
    private readonly CallSite site = Sites[unchecked((uint)Type.GetTypeHandle(items).Value * 2654435761) >> 26];

    internal bool MoveNext() => site.MoveNext(items);

    public void Dispose() => site.Close(items);

    private static CallSite[] Row<T>() where T : struct =>
    [
        new CallSite<T, sbyte>(), new CallSite<T, byte>(), new CallSite<T, short>(), new CallSite<T, ushort>(),
        new CallSite<T, int>(), new CallSite<T, uint>(), new CallSite<T, long>(), new CallSite<T, ulong>(),
    ];

    private abstract class CallSite
    {
        internal abstract bool MoveNext(IEnumerator items);

        internal abstract void Close(IEnumerator items);
    }

    private sealed class CallSite<TRow, TColumn> : CallSite where TRow : struct where TColumn : struct
    {
        internal override bool MoveNext(IEnumerator items) => items.MoveNext();

        internal override void Close(IEnumerator items) => (items as IDisposable)?.Dispose();
    }
}
